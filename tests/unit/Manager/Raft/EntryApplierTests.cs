using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Manager.Raft;
using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.Raft.Node;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Tests.Unit.Manager.Raft;

public sealed class EntryApplierTests
{
    private readonly SlowMachine machine = new();
    private readonly EntryApplier applier;

    public EntryApplierTests() => applier = new(
        new(null!, null!, machine, machine, NullLogger.Instance), new(), new(new() { Self = new(1), Voters = [] }, 0, 0),
        new(new(1, OverflowPolicy.Wait), CancellationToken.None), applied: 0);

    [Theory]
    [InlineData(0, 8)]
    [InlineData(4, 3)]
    [InlineData(500, 1)]
    public void A_turn_applies_entries_until_its_time_or_its_number_is_reached(int millisecondsEach, int applied)
    {
        machine.Cost = TimeSpan.FromMilliseconds(millisecondsEach);
        applier.Take(Entries(20, []));
        applier.ApplySome(maxEntries: 8);
        Assert.Equal(((ulong)applied, true), (applier.Applied, applier.HasWork));
    }

    [Fact]
    public void A_machine_is_overloaded_while_many_bytes_wait_for_it()
    {
        applier.Take(Entries(65, new byte[1 << 20]));
        Assert.True(applier.IsOverloaded);
        applier.ApplySome(maxEntries: 1);
        Assert.False(applier.IsOverloaded);
    }

    private static Entry[] Entries(int count, byte[] data) =>
        [.. Enumerable.Range(1, count).Select(i => new Entry((ulong)i, 1, EntryKind.Command, data))];

    /// <summary>A machine, and the clock that its work advances.</summary>
    private sealed class SlowMachine : TimeProvider, IStateMachine
    {
        private long ticks;

        internal TimeSpan Cost { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => ticks;

        public void Apply(ulong index, ReadOnlyMemory<byte> entry) => ticks += Cost.Ticks;

        public ISnapshot Capture() => throw new NotSupportedException();

        public Task RestoreAsync(Stream snapshot, CancellationToken stop) => throw new NotSupportedException();
    }
}
