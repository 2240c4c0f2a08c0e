if (Number.parseInt(process.versions.node, 10) < 26) {
  process.stderr.write(`Shoal needs Node 26 or newer; this is ${process.versions.node}.\n`);
  process.exit(1);
}
if (process.platform === 'win32') {
  process.stderr.write(
    'Shoal doesn\'t run on Windows itself. Use WSL: run "wsl --install", and repeat this there.\n',
  );
  process.exit(1);
}
