using System.Net.Sockets;
using Orchestrator.Cli.Client;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Cli.Commands.Forwarding;

/// <summary>
/// Carries each accepted connection over a connection of its own to a manager, which chooses the task. So a failure costs one connection,
/// and the next one finds the service's new task or another manager.
/// </summary>
internal sealed class ForwardedConnections(Invocation call) : IDisposable
{
    /// <summary>By default sshd drops connections when ten of them have not logged in yet.</summary>
    private const int MaxOpening = 8;

    private readonly SemaphoreSlim opening = new(MaxOpening);
    private readonly Lock printing = new();

    public void Dispose() => opening.Dispose();

    /// <summary>Accepts connections until it is cancelled, and then resets those that are open.</summary>
    internal async Task ServeAsync(Socket listener, ForwardTarget target, CancellationToken stop)
    {
        var open = new List<Task>();
        try
        {
            while (true)
            {
                try
                {
                    var accepted = await listener.AcceptAsync(stop);
                    open.RemoveAll(connection => connection.IsCompletedSuccessfully);
                    open.Add(CarryAsync(accepted, target, stop));
                }
                catch (SocketException failure)
                {
                    Report(target, failure.Message);
                    await Task.Delay(TimeSpan.FromSeconds(1), call.Shell.Time, stop); // descriptors become free as connections end
                }
            }
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(open);
        }
    }

    private async Task CarryAsync(Socket socket, ForwardTarget target, CancellationToken stop)
    {
        using (socket)
        {
            try
            {
                socket.NoDelay = true;
                await using var connection = await OpenAsync(target, stop);
                await using var node = new RelayChannel(connection.Stream);
                var relay = new SocketRelay(socket, node);

                // The node's last frame shows that it has all data. A reset by either program is no failure of the forwarding.
                if (await relay.RunAsync(stop))
                    await node.ReadAsync(stop);
                else if (relay.Exit is null && node.Closed.IsCancellationRequested && await node.ReadAsync(stop) is null)
                    Report(target, "the connection to the task's node broke");
            }
            catch (Exception failure) when (failure is EngineException or EngineUnreachableException or IOException or SocketException)
            {
                Report(target, failure.Message);
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                // The user has ended the command.
            }
        }
    }

    private async Task<UpgradedConnection> OpenAsync(ForwardTarget target, CancellationToken stop)
    {
        await opening.WaitAsync(stop);
        try
        {
            // The call blocks its thread until the node has connected, so it must not take one of the pool's.
            return await Task.Factory.StartNew(
                () => call.Client.HijackAsync(target.Path, [], stop), stop, TaskCreationOptions.LongRunning, TaskScheduler.Default)
                .Unwrap();
        }
        finally
        {
            opening.Release();
        }
    }

    private void Report(ForwardTarget target, string problem)
    {
        lock (printing)
            call.Shell.Error.WriteLine($"{target}: {problem.ReplaceLineEndings(" ")}");
    }
}
