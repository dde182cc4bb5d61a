# Six idle nodes for the lifetime of a certificate.
docker service create --name web --replicas 6 --publish 8080:80 nginx
wait 2160h
docker node ls
