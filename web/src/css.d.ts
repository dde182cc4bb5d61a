// The bundler handles these imports.

declare module "*.css";
declare module "*.svg" {
  const url: string;
  export default url;
}
