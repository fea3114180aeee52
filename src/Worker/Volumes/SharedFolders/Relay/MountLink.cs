using System.Net.Sockets;
using Orchestrator.Shared.Security;
using Orchestrator.Worker.Volumes.SharedFolders.Relay.Rpc;
using Orchestrator.Worker.Volumes.SharedFolders.Relay.Sessions;

namespace Orchestrator.Worker.Volumes.SharedFolders.Relay;

/// <summary>The relay's part in one mount: it gives the client a <see cref="MountSession"/>, and kills a client that hangs.</summary>
internal sealed class MountLink : IAsyncDisposable
{
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(1), WaitInterval = TimeSpan.FromMilliseconds(100);

    private readonly string id;
    private readonly TimeProvider time;
    private readonly ServerLink server;
    private readonly MountProcesses processes;
    private readonly CancellationTokenSource disposed = new();
    private readonly Task running;
    private volatile MountSession? session;
    private volatile bool hasHung;

    internal MountLink(MountedFolder folder, CredentialHolder credentials, TimeProvider time)
    {
        (id, this.time, server, processes) = (folder.Id, time, new(folder, credentials, time), new(folder));
        processes.EndFormerHolders();
        var probe = new MountProbe(folder.MountPoint, () => session is { OwesReply: true }, time);
        running = Task.WhenAll(AcceptAsync(RelaySockets.Listen(folder.Socket), disposed.Token), probe.RunAsync(KillClient, disposed.Token));
    }

    internal MountStatus TakeStatus() => new(id, session is { IsConnected: true }, server.Error)
    {
        HasClientHung = hasHung, StalledSeconds = (int)(session?.Stalled.TotalSeconds ?? 0), EndedHolders = [.. processes.TakeEnded()],
    };

    internal void Follow(MountedFolder next) => server.Follow(next);

    public async ValueTask DisposeAsync()
    {
        await disposed.CancelAsync();
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        disposed.Dispose();
    }

    private static async Task ReadCallsAsync(MountSession session, Stream client, CancellationToken stop)
    {
        var (buffer, records) = (new byte[RelaySockets.MaxFrameBytes], new RecordReader(session.FromClient));
        while (await client.ReadAsync(buffer, stop) is > 0 and var length)
            records.Add(buffer.AsSpan(0, length));
    }

    private void KillClient()
    {
        hasHung = true;
        processes.KillClient();
    }

    /// <summary>A client has one connection, so a new one replaces the last.</summary>
    private async Task AcceptAsync(Socket listener, CancellationToken stop)
    {
        using (listener)
        {
            for (var client = await listener.AcceptAsync(stop); ;)
            {
                var next = listener.AcceptAsync(stop).AsTask();
                await using (var stream = new NetworkStream(client, ownsSocket: true))
                    await ServeAsync(stream, next, stop);
                client = await next;
            }
        }
    }

    private async Task ServeAsync(Stream client, Task replaced, CancellationToken stop)
    {
        var replies = new RecordWriter();
        var served = new MountSession(replies.Add, processes.Callers, time);
        (session, hasHung) = (served, false);
        try
        {
            await RelaySockets.UntilFirstEndsAsync(
                stop, ends => replies.RunAsync(client, ends), ends => ReadCallsAsync(served, client, ends),
                ends => server.RunAsync(served, ends), ends => TickAsync(served, ends), replaced.WaitAsync);
        }
        catch (Exception failure) when (RelaySockets.IsDisconnect(failure))
        {
            await Console.Error.WriteLineAsync($"the connection of a client has ended: {failure.Message}");
        }
        finally
        {
            session = null;
            served.End();
        }
    }

    private async Task TickAsync(MountSession served, CancellationToken stop)
    {
        while (true)
        {
            await Task.Delay(WaitInterval, time, stop);
            await served.Changed.UntilAsync(() => served.HasWaits, IdleInterval - WaitInterval, time, stop);
            served.Tick();
            processes.KeepMarks(served.Holders);
        }
    }
}
