import express from 'express';

const app = express();
app.use('/assets', express.static('dist/assets', { immutable: true, maxAge: '1y' }));
app.use(express.static('dist'));

const server = app.listen(process.env.PORT, () => console.log(`process running for ${process.uptime()}`));
process.on('SIGTERM', () => server.close());
