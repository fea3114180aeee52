using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Tests.Unit.Worker.Engine.Containers;
using Orchestrator.Worker.Agent;

namespace Orchestrator.Tests.Unit.Worker.Agent;

public sealed class TableApplierTests
{
    [Fact]
    public async Task A_lasting_fault_costs_one_retry_at_a_time_however_many_tables_come()
    {
        using var stop = new CancellationTokenSource();
        var (time, isBroken, attempts) = (new FakeTimeProvider(), true, 0);
        var (applied, confirmed) = (new List<string>(), new List<string>());
        var applier = new TableApplier<string>("applying", ApplyAsync, new(time, NullLogger.Instance));
        var running = applier.RunAsync(stop.Token);
        foreach (var table in Enumerable.Range(1, 100).Select(number => $"table {number}"))
        {
            Assert.False(await applier.TryApplyAsync(table, stop.Token));
            applier.Repair(() => ConfirmAsync(table));
        }

        await FakeHost.UntilAsync(() => Volatile.Read(ref attempts) > 100, "the first retry");
        Assert.Equal(101, attempts);
        Volatile.Write(ref isBroken, false);
        await FakeHost.UntilAsync(() => { time.Advance(TimeSpan.FromSeconds(1)); return !applier.IsRepairing; }, "the repair");
        Assert.Equal(102, attempts);
        Assert.Equal(["table 100"], applied);
        Assert.Equal(["table 100"], confirmed);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);

        Task ApplyAsync(string table, CancellationToken _)
        {
            var fails = Volatile.Read(ref isBroken);
            Interlocked.Increment(ref attempts);
            applied.Add(fails ? throw new IOException("the kernel refuses") : table);
            return Task.CompletedTask;
        }

        Task ConfirmAsync(string table)
        {
            confirmed.Add(table);
            return Task.CompletedTask;
        }
    }
}
