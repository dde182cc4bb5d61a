FROM python:3.13-alpine
WORKDIR /app
COPY app.py start.sh ./
EXPOSE 8087
CMD ["sh", "start.sh"]
