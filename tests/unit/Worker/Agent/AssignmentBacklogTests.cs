using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Agent;

namespace Orchestrator.Tests.Unit.Worker.Agent;

public sealed class AssignmentBacklogTests
{
    [Fact]
    public async Task Messages_that_have_arrived_come_in_one_batch_and_a_failure_comes_after_them()
    {
        await using var batches = AssignmentBacklog.ReadBatchesAsync(_ => BreakAfterAsync(3), CancellationToken.None)
            .GetAsyncEnumerator(CancellationToken.None);

        Assert.True(await batches.MoveNextAsync());
        Assert.Equal([1ul, 2ul, 3ul], batches.Current.Select(message => message.Sequence));
        await Assert.ThrowsAsync<IOException>(() => batches.MoveNextAsync().AsTask());
    }

    [Fact]
    public async Task A_long_backlog_is_read_in_bounded_batches_and_its_reading_ends_with_the_session()
    {
        await using var batches = AssignmentBacklog.ReadBatchesAsync(_ => BreakAfterAsync(1_000_000), CancellationToken.None)
            .GetAsyncEnumerator(CancellationToken.None);

        Assert.True(await batches.MoveNextAsync());
        Assert.Equal(AssignmentBacklog.MaxMessages, batches.Current.Count);
    }

    [Fact]
    public void A_merged_message_has_all_tasks_the_newest_tables_and_any_request_for_a_confirmation()
    {
        Assignments[] messages =
        [
            Message(2) with { Complete = true, Tasks = [TestNode.Assign(1)], Networks = [], Endpoints = new() { Version = 5 } },
            Message(3) with { Tasks = [TestNode.Assign(2)], Endpoints = new() { Version = 6 }, NeedsConfirmation = true },
            Message(4) with { Endpoints = new() { Version = 7 }, NeedsConfirmation = false, Overlay = new() { Port = 1 } },
            Message(5) with { RemovedTasks = [TestNode.Id(1)] },
        ];

        var merged = messages.Aggregate(AssignmentBacklog.Merge);

        Assert.Equal((5ul, true, 7ul, 1), (merged.Sequence, merged.Complete, merged.Endpoints!.Version, merged.Overlay!.Port));
        Assert.True(merged.NeedsConfirmation);
        Assert.Equal([TestNode.Id(1), TestNode.Id(2)], merged.Tasks.Select(task => task.Task.Id));
        Assert.Equal([TestNode.Id(1)], merged.RemovedTasks);
        Assert.NotNull(merged.Networks);
    }

    private static Assignments Message(ulong sequence) => new() { SessionId = "s", Sequence = sequence };

    /// <summary>All messages are there at once, as in a connection's buffer.</summary>
    private static async IAsyncEnumerable<Assignments> BreakAfterAsync(ulong count)
    {
        for (var sequence = 1ul; sequence <= count; sequence++)
            yield return Message(sequence);
        await Task.FromException(new IOException("the connection was lost"));
    }
}
