using System.ComponentModel;
using System.Diagnostics;
using System.Net.Sockets;
using Orchestrator.Linux;

namespace Orchestrator.Cli.Client;

/// <summary>Connects to a daemon through ssh, one ssh program for each connection. Its own errors go to our stderr.</summary>
/// <param name="program">The ssh program.</param>
internal sealed class EngineSsh(SshAddress to, string program) : IDisposable
{
    private static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(1);

    private readonly Lock guard = new();
    private readonly List<Task> relays = [];

    /// <exception cref="EngineUnreachableException">There is no ssh program.</exception>
    internal DaemonConnection Dial()
    {
        var start = new ProcessStartInfo(program, to.Arguments)
        {
            RedirectStandardInput = true, RedirectStandardOutput = true, UseShellExecute = false,
        };
        Process ssh;
        try
        {
            ssh = Process.Start(start)!;
        }
        catch (Win32Exception e)
        {
            throw new EngineUnreachableException($"cannot connect to {to.Url}: {program} cannot be started: {e.Message}", e);
        }

        // A connection is a socket, whose ends can be closed singly and tested for their end.
        var (ours, theirs) = SocketPair.Create();
        lock (guard)
        {
            relays.RemoveAll(relay => relay.IsCompletedSuccessfully);
            relays.Add(RelayAsync(ssh, new NetworkStream(theirs, ownsSocket: true)));
        }

        return new DaemonConnection(ours, new NetworkStream(ours, ownsSocket: true));
    }

    /// <summary>Waits briefly for the ssh programs, which end with their connections.</summary>
    public void Dispose()
    {
        lock (guard)
            Task.WaitAll([.. relays], ExitTimeout);
    }

    private static async Task RelayAsync(Process ssh, NetworkStream connection)
    {
        using (ssh)
        await using (connection)
        {
            var input = CopyAsync(connection, ssh.StandardInput.BaseStream, ssh.StandardInput.Close);
            await CopyAsync(ssh.StandardOutput.BaseStream, connection, () => connection.Socket.Shutdown(SocketShutdown.Send));
            await input;
            await ssh.WaitForExitAsync();
        }
    }

    private static async Task CopyAsync(Stream from, Stream to, Action end)
    {
        try
        {
            await from.CopyToAsync(to);
            end();
        }
        catch (Exception e) when (e is IOException or SocketException or ObjectDisposedException)
        {
            // One side has closed its connection. The other side sees the end of its stream.
        }
    }
}
