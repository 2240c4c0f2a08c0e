export const revalidate = 1;

export default function News() {
  return <p>{`Rendered at ${Date.now()}`}</p>;
}
