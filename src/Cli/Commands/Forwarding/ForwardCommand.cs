using System.CommandLine;
using System.Net;
using System.Net.Sockets;

namespace Orchestrator.Cli.Commands.Forwarding;

/// <summary><c>orch forward</c>: makes ports of services reachable on this machine's loopback, until it is interrupted.</summary>
internal static class ForwardCommand
{
    internal static Command Create(Shell shell)
    {
        var targets = Flags.Several("[LOCAL:]SERVICE:PORT");
        targets.Description =
            "A TCP port of the service's tasks. LOCAL is the port on this machine (default: the same number; 0 picks a free port)";
        return new Command("forward", "Forward a local port to a service")
            .WithAction(shell, [targets], (call, stop) => RunAsync(call, ForwardTarget.ParseAll(call.Get(targets)), stop));
    }

    private static async Task<int> RunAsync(Invocation call, List<ForwardTarget> targets, CancellationToken stop)
    {
        var listeners = new Dictionary<Socket, ForwardTarget>();
        try
        {
            foreach (var target in targets)
            {
                await call.Client.SendAsync(HttpMethod.Post, $"{target.Path}&dry-run=1", stop);
                Listen(target, listeners);
            }

            foreach (var (listener, target) in listeners.Where(entry => entry.Key.AddressFamily == AddressFamily.InterNetwork))
                await call.Shell.Out.WriteLineAsync($"Forwarding {listener.LocalEndPoint} to {target}");
            await call.Shell.Out.FlushAsync(stop);
            using var connections = new ForwardedConnections(call);
            using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
            List<Task> loops = [.. listeners.Select(entry => connections.ServeAsync(entry.Key, entry.Value, ends.Token))];
            await Task.WhenAny(loops);
            await ends.CancelAsync();
            await Task.WhenAll(loops);
            return 0;
        }
        finally
        {
            foreach (var listener in listeners.Keys)
                listener.Dispose();
        }
    }

    /// <summary>Listens in both families, because <c>localhost</c> would otherwise lead to another program on <c>::1</c>.</summary>
    private static void Listen(ForwardTarget target, Dictionary<Socket, ForwardTarget> listeners)
    {
        var port = target.LocalPort;
        foreach (var address in (IPAddress[])[IPAddress.Loopback, IPAddress.IPv6Loopback])
        {
            Socket? listener = null;
            try
            {
                listener = new(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
                listener.Bind(new IPEndPoint(address, port));
                listener.Listen();
                port = ((IPEndPoint)listener.LocalEndPoint!).Port;
                listeners.Add(listener, target);
            }
            catch (SocketException failure)
            {
                listener?.Dispose();
                if (address.Equals(IPAddress.Loopback) || failure.SocketErrorCode == SocketError.AddressAlreadyInUse)
                {
                    throw new CommandException($"cannot listen on {new IPEndPoint(address, port)}: {failure.Message}. Choose another local "
                        + $"port, or 0 for a free one: orch forward 0:{target}");
                }
            }
        }
    }
}
