using System.Net;
using System.Threading.Channels;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.Raft.Storage;
using Orchestrator.Manager.Raft.Transport;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;
using Orchestrator.Tests.Integration.Rpc;

namespace Orchestrator.Tests.Integration.Raft;

[Trait("Unprivileged", "true")]
public sealed class LargeEntryTests : IDisposable
{
    private readonly TemporaryDirectory root = new();

    public void Dispose() => root.Dispose();

    /// <summary>The third voter stays away. So nothing is committed without the first one, whose stored log is the longest.</summary>
    [Fact]
    public async Task A_cluster_that_an_entry_of_100_megabytes_has_stalled_commits_again()
    {
        using var giveUp = new CancellationTokenSource(TestTimeout.Default);
        var (ports, first, second) = (Voter.PortsOf(3), new PeerId(1), new PeerId(2));
        Entry before = new(1, 1, EntryKind.Command, "before"u8.ToArray());
        await StoreAsync(
            first, before, new(2, 1, EntryKind.Command, new byte[100_000_000]), new(3, 1, EntryKind.Command, "lost"u8.ToArray()));
        await StoreAsync(second, before);
        await using (var a = await Voter.StartAsync(first, ports, root[$"{first}"]))
        await using (var b = await Voter.StartAsync(second, ports, root[$"{second}"]))
        {
            var leader = await Voter.LeaderAsync([a, b], giveUp.Token);
            await leader.ProposeAsync("after", giveUp.Token);
            Assert.Equal(["before", "after"], leader.Machine.Items);
        }

        await using var journal = Open(first);
        Assert.All((await journal.OpenAsync(giveUp.Token)).Entries, entry => Assert.InRange(entry.Data.Length, 0, 10));

        async Task StoreAsync(PeerId voter, params Entry[] entries)
        {
            await using var stored = Open(voter);
            await stored.OpenAsync(giveUp.Token);
            await stored.WriteAsync(new(new HardState(1, first, 1), entries));
            await Task.Yield(); // leaves the journal's thread
        }
    }

    [Fact]
    public async Task A_heartbeat_overtakes_entries_that_the_peer_does_not_read_and_a_waiting_probe_is_not_queued_twice()
    {
        using var giveUp = new CancellationTokenSource(TestTimeout.Default);
        var (port, peer) = (FreePorts.Next(), new PeerId(2));
        var arrived = Channel.CreateUnbounded<Message>();
        var mayRead = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var server = new RpcServer(TimeProvider.System, NullLogger.Instance)
        {
            Local = () => new PeerIdentity(new NodeId("voter"), NodeRole.Manager, "cluster"),
        };
        server.MapClientStreaming(RaftMethods.Messages, RpcAccess.Manager, async (messages, call) =>
        {
            await foreach (var message in messages.WithCancellation(call.Stop))
            {
                if (message.Kind == MessageKind.Append)
                    await mayRead.Task.WaitAsync(call.Stop);
                arrived.Writer.TryWrite(message);
            }

            return ReadOnlyMemory<byte>.Empty;
        });
        await using var host = await RpcHost.StartAsync(server, port);
        await using var network = new RpcPeerNetwork(
            _ => new() { Connect = RpcConnects.Tcp(new IPEndPoint(IPAddress.Loopback, port)) }, TimeProvider.System, NullLogger.Instance,
            () => 0.5);
        foreach (var (after, bytes) in new[] { (0ul, 1), (1ul, 30 << 20), (1ul, 30 << 20), (2ul, 1) })
            network.Send(
                new() { Kind = MessageKind.Append, To = peer, LogIndex = after, Entries = [new(after + 1, 1, default, new byte[bytes])] });
        network.Send(new() { Kind = MessageKind.Heartbeat, To = peer });
        Assert.Equal(MessageKind.Heartbeat, (await arrived.Reader.ReadAsync(giveUp.Token)).Kind);
        mayRead.SetResult();
        Assert.Equal(
            [0ul, 1, 2], await arrived.Reader.ReadAllAsync(giveUp.Token).Take(3).Select(m => m.LogIndex).ToListAsync(giveUp.Token));
    }

    private ISealedJournal Open(PeerId voter) => Journals.Open(new() { Directory = root[$"{voter}"], PersistenceId = "raft" });
}
