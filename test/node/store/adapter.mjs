async function call(server, key, options) {
  const response = await fetch(`http://${server}/${key}`, options);
  if (!response.ok) throw new Error(response.statusText);
  return response.text();
}

export default {
  write: (server, key, body, signal) => call(server, key, { method: 'PUT', body, signal }),
  read: (server, key, signal) => call(server, key, { signal }),
};
