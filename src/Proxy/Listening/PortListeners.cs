using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;

namespace Orchestrator.Proxy.Listening;

/// <summary>The listening sockets for clients. One caller at a time uses it.</summary>
internal sealed class PortListeners(Func<int, SafeFileHandle> listen, Action<Socket> accepted, TimeProvider time, ILogger log)
{
    private readonly List<SharedListener> listeners = [];
    private int[] wanted = [];

    internal IEnumerable<SafeFileHandle> Handles => listeners.Select(listener => listener.Handle);

    internal int[] Missing => Array.FindAll(wanted, port => !Has(port));

    internal bool Has(int port) => listeners.Exists(listener => listener.Port == port);

    /// <summary>Takes a socket of a predecessor or of the daemon. The next reconciliation closes it if its port is not wanted.</summary>
    internal void Add(SharedListener listener) => listeners.Add(listener);

    /// <summary>Closes the ports that are not wanted, and opens the others as far as this process may.</summary>
    internal async Task ReconcileAsync(int[] ports)
    {
        wanted = ports;
        foreach (var listener in listeners.FindAll(listener => !ports.Contains(listener.Port ?? 0)))
        {
            listeners.Remove(listener);
            await listener.DisposeAsync();
        }

        foreach (var port in Missing)
        {
            try
            {
                listeners.Add(new(listen(port)));
            }
            catch (LinuxException failure)
            {
                log.PortLeftToDaemon(port, failure.Message);
            }
        }
    }

    /// <summary>Accepts clients on all sockets that do not do so yet.</summary>
    internal void Start()
    {
        foreach (var listener in listeners.Where(listener => !listener.IsStarted))
        {
            listener.Start(accepted, time, log);
            log.ListeningOnPort(listener.Port ?? 0);
        }
    }
}
