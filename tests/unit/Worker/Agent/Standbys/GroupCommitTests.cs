using Orchestrator.Tests.Unit.Worker.Volumes.Replication;
using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Agent.Standbys;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Tests.Unit.Worker.Agent.Standbys;

/// <summary>Two real senders and received copies with one freeze and one commit.</summary>
public sealed class GroupCommitTests
{
    [Theory]
    [InlineData(CopyKind.Snapshot, 0)]
    [InlineData(CopyKind.Snapshot, 1)]
    [InlineData(CopyKind.Final, 0)]
    [InlineData(CopyKind.Final, 1)]
    public async Task A_replica_that_stops_at_any_step_leaves_both_with_the_former_or_both_with_the_new_instant(CopyKind kind, int victim)
    {
        HashSet<string> seen = [];
        for (var (step, isDone) = (0, false); !isDone; step++)
        {
            using var group = new Group();
            await group.SendAsync("former", CopyKind.Snapshot);
            var left = step;
            group.Copies[victim].ReceivedCopy.Folder.Step = () => _ = left-- > 0 ? 0 : throw new OperationCanceledException();
            isDone = await Record.ExceptionAsync(() => group.SendAsync("new", kind)) is null;
            Assert.Equal(left >= 0, isDone);
            group.Copies[victim].ReceivedCopy.Folder.Step = null;
            if (!isDone)
                seen.Add(group.Reopen());
            await group.SendAsync("next", kind);
            Assert.Equal("next", group.Reopen());
        }

        Assert.Equal(["former", "new"], seen.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task The_disk_of_a_node_that_dies_within_the_commit_opens_with_one_instant()
    {
        using var group = new Group();
        await group.SendAsync("former", CopyKind.Snapshot);
        List<string> images = [];
        var commit = new GroupBarrier(2);
        await group.SendAsync("new", CopyKind.Snapshot, () => commit.ArriveAsync(async () =>
        {
            group.Copies[0].ReceivedCopy.Folder.Step = () => images.Add(group.OpenImage());
            await ReceivedCopy.CommitAsync([.. group.Copies.Select(copy => copy.ReceivedCopy)]);
            group.Copies[0].ReceivedCopy.Folder.Step = null;
        }, CancellationToken.None));

        Assert.Equal(["former former", "former former", "new new"], images);
    }

    [Fact]
    public async Task A_stream_that_ends_at_any_point_leaves_both_with_one_instant()
    {
        using var group = new Group();
        await group.SendAsync("former", CopyKind.Snapshot);
        group.Copies[1].CutAt = 1;
        while (await Record.ExceptionAsync(() => group.SendAsync("new", CopyKind.Snapshot)) is not null)
        {
            Assert.Equal("former", group.Reopen());
            group.Copies[1].CutAt += 23;
        }

        Assert.Equal("new", group.Reopen());
    }

    [Fact]
    public async Task A_sender_that_fails_in_the_freeze_voids_the_instant_for_all_and_the_next_freeze_counts()
    {
        var (freezes, taken) = (new List<MemoryStream>(), new List<DateTimeOffset>());
        var freeze = new GroupFreeze([2], _ =>
        {
            freezes.Add(new());
            return Task.FromResult<IReadOnlyList<IAsyncDisposable>>([freezes[^1]]);
        }, instant =>
        {
            taken.Add(instant);
            return Task.CompletedTask;
        }, TimeProvider.System);

        foreach (var failure in new[] { "too slow", null })
        {
            var parts = await Task.WhenAll(freeze.For("data", 0)(CancellationToken.None), freeze.For("log", 0)(CancellationToken.None));
            var first = parts[0].EndAsync(null);
            Assert.True(freezes[^1].CanRead, "the writers stay frozen for the slower sender");
            await parts[1].EndAsync(failure);
            Assert.False(freezes[^1].CanRead);
            Assert.Equal(failure is null, (await first).Failure is null);
            Assert.Equal(failure is null, taken.Contains(parts[0].SnapshotTime));
        }

        Assert.Equal(2, freezes.Count);
        await Assert.ThrowsAsync<ReplicationException>(() => freeze.For("data", 0)(CancellationToken.None));
    }

    [Fact]
    public async Task A_group_runs_again_when_its_own_volumes_are_read_and_has_the_instant_of_the_others()
    {
        MemoryStream[] frozen = [new(), new()];
        var freeze = new GroupFreeze(
            [1, 1], _ => Task.FromResult<IReadOnlyList<IAsyncDisposable>>(frozen), _ => Task.CompletedTask, TimeProvider.System);
        var parts = await Task.WhenAll(freeze.For("db", 0)(CancellationToken.None), freeze.For("uploads", 1)(CancellationToken.None));
        var database = parts[0].EndAsync(null);
        Assert.Equal((false, true, false), (frozen[0].CanRead, frozen[1].CanRead, database.IsCompleted));

        await parts[1].EndAsync("too slow");
        Assert.NotNull((await database).Failure);
        Assert.Equal((parts[0].SnapshotTime, "uploads", false), (parts[1].SnapshotTime, freeze.FailedVolume, freeze.IsTaken));
    }

    private sealed class Group : IDisposable
    {
        private readonly CopyFixture disk = new();
        private readonly GroupCommits commits = new(new CopyEngine(TimeProvider.System));
        private ulong sequence;

        internal Group() => Copies = [new(disk.Data, commits: $"{disk.Data}/commits"), new(disk.Data, commits: $"{disk.Data}/commits")];

        internal CopyFixture[] Copies { get; }

        /// <summary>As the primary, it cancels the other part when one has failed.</summary>
        internal async Task SendAsync(string content, CopyKind kind, Func<Task>? commit = null)
        {
            using var failed = new CancellationTokenSource();
            var freeze = new GroupFreeze(
                [2], _ => Task.FromResult<IReadOnlyList<IAsyncDisposable>>([Stream.Null]), _ => Task.CompletedTask, TimeProvider.System);
            var call = new VolumePeerRequest("data", "v", 1) { Commit = new($"{++sequence}", 2) };
            var request = new CopyRequest("v", 1, sequence, kind)
            {
                Freeze = freeze.For("v", 0), StoppedAt = TimeProvider.System.GetUtcNow(),
            };
            await Task.WhenAll(Copies.Select(async copy =>
            {
                copy.Write("file", content);
                copy.Join = receive => commit is null
                    ? commits.ReceiveAsync(new("primary"), call, copy.ReceivedCopy, receive, failed.Token)
                    : receive(commit);
                try
                {
                    await copy.SendAsync(request, failed.Token);
                }
                catch (ReplicationException)
                {
                    await failed.CancelAsync();
                    throw;
                }
            }));
        }

        /// <summary>Returns the content, which both received copies must share with their instant.</summary>
        internal string Reopen()
        {
            Array.ForEach(Copies, copy => copy.Reopen());
            Assert.Equal(Copies[0].ReceivedCopy.Mark!.SnapshotTime, Copies[1].ReceivedCopy.Mark!.SnapshotTime);
            Assert.Empty(Directory.GetFileSystemEntries($"{disk.Data}/commits"));
            return Assert.Single(Copies.Select(copy => File.ReadAllText($"{copy.Copy}/file")).Distinct(StringComparer.Ordinal));
        }

        /// <summary>The contents with which a copy of the disk, as it is now, opens.</summary>
        internal string OpenImage()
        {
            CopyFixture.Bash(disk.Root, "rm -rf image; cp -a data image");
            return string.Join(' ', Copies.Select(copy => File.ReadAllText(
                ReceivedCopy.Open($"{disk.Root}/image/{Path.GetFileName(copy.Root)}/replica", $"{disk.Root}/image/commits").Folder.Data
                + "/file")));
        }

        public void Dispose()
        {
            Array.ForEach(Copies, copy => copy.Dispose());
            disk.Dispose();
        }
    }
}
