using Orchestrator.Worker.Disks;
using Orchestrator.Worker.Engine.Disks;
using Orchestrator.Worker.Eviction;

namespace Orchestrator.Tests.Unit.Worker.Disks;

/// <summary>A disk of 2000 units, whose floor is 100. A database has a volume on it.</summary>
public sealed class PausePlanTests
{
    private readonly Dictionary<string, DiskWriter> writers = new() { ["db"] = new("db", "db") { HasVolume = true } };
    private readonly List<string> paused = [];
    private GrowthHistory history = new();
    private long free = 2000;
    private int second;
    private string? cause;

    public PausePlanTests() => Write(null, 0);

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1800, 1)]
    [InlineData(0, 20)]
    public void A_runaway_writer_is_paused_before_the_disk_is_full(int usedBefore, int step)
    {
        Write(null, usedBefore);
        Fill("web", leaving: 0, step);
        Assert.Equal(["web"], paused);
        Assert.InRange(free, 15, 60);
        Assert.False(PausePlan.MayResume(writers["web"], new(2000, 99, 100)));
        Assert.True(PausePlan.MayResume(writers["web"], new(2000, 100, 100)));
    }

    [Fact]
    public void Temporary_files_that_fit_are_only_named()
    {
        Write(null, 1600);
        Fill("worker", leaving: 30, step: 1);
        Assert.Empty(paused);
        Assert.Equal("worker", cause);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(500)]
    public void A_large_layer_that_barely_grows_does_not_pay_for_another_program(int step)
    {
        Write("notes", 120);
        while (free > 1)
        {
            Write(null, Math.Min(step, free - 1));
            if (second % 10 == 0)
                Write("notes", Math.Min(1, free));
        }

        Assert.Empty(paused);
        Assert.Null(cause);
    }

    [Fact]
    public void A_writer_runs_on_if_no_volume_but_its_own_would_suffer()
    {
        Fill("db", leaving: 0, step: 1);
        Assert.Empty(paused);
        Assert.Equal("db", cause);
    }

    [Fact]
    public void A_writer_that_a_person_has_resumed_is_not_paused_again()
    {
        writers["web"] = new("web", "web") { WasPausedForDisk = true };
        Fill("web", leaving: 0, step: 1);
        Assert.Empty(paused);
    }

    [Fact]
    public void A_preview_that_writes_is_paused_at_the_floor_and_an_idle_one_runs_on()
    {
        writers["seed"] = new("seed", "seed") { PreviewStack = "pr-1", HasVolume = true };
        writers["idle"] = new("idle", "idle") { PreviewStack = "pr-2", HasVolume = true };
        Write("idle", 500);
        Fill("seed", leaving: 0, step: 1);
        Assert.Equal(["seed"], paused);
        Assert.InRange(free, 85, 99);
        Assert.False(PausePlan.MayResume(writers["seed"], new(2000, 110, 100)));
    }

    [Fact]
    public void All_writers_of_a_previews_volume_are_paused_and_one_that_only_arrives_is_not()
    {
        history = Look(new(), left: 200, size: 10, "web", "worker", "reader").History;
        (history, var chosen) = Look(history, left: 90, size: 120, "web", "worker", "reader");
        Assert.Equal(["web", "worker"], chosen);
        Assert.Empty(Look(history, left: 80, size: 120, "rm").Chosen);

        static (GrowthHistory History, IEnumerable<string> Chosen) Look(GrowthHistory before, long left, long size, params string[] names)
        {
            var all = names.Select(name => new DiskWriter(name, name)
            {
                PreviewStack = "pr-1", Volumes = name == "reader" ? [] : [("/uploads", new(size, 0))],
            }).ToList();
            var next = GrowthPlan.Next(before, new(TimeSpan.Zero, left, DiskWriter.ListConsumers(all, usage => usage.Bytes)), 100);
            return (next, PausePlan.Choose(all, next, new(2000, left, 100), 0).Select(writer => writer.Id));
        }
    }

    [Theory]
    [InlineData(60, null, true)]
    [InlineData(20, null, true)]
    [InlineData(10, null, false)]
    [InlineData(60, 20L, true)]
    [InlineData(60, 30L, false)]
    public void A_paused_writer_is_tried_only_if_its_step_cannot_fill_the_disk(long left, long? taken, bool isTried) =>
        Assert.Equal(isTried, PausePlan.MayTry(new("web", "web"), new(2000, left, 100), taken));

    [Theory]
    [InlineData(null, null, "\"orch rm --force c\" on that node deletes the container with those files")]
    [InlineData("web", null, "\"orch service update --force web\" replaces the task, and those files are lost")]
    [InlineData("pr-1_web", "pr-1", "\"orch stack rm --volumes pr-1\" deletes the preview with its data")]
    public void Advice_that_deletes_files_says_so(string? service, string? preview, string advice) => Assert.EndsWith(
        advice, PausePlan.Explain(new("c", "c") { Service = service, PreviewStack = preview }, new(2000, 0, 100)),
        StringComparison.Ordinal);

    private void Fill(string name, long leaving, long step)
    {
        while (free > leaving && !paused.Contains(name))
            Write(name, step);
    }

    /// <param name="name">Null: a program outside containers, or a volume.</param>
    private void Write(string? name, long amount)
    {
        (free, second) = (free - amount, second + 1);
        if (name is not null)
        {
            var writer = writers.GetValueOrDefault(name) ?? new(name, name);
            writers[name] = writer with { Usage = new(writer.Usage.Bytes + amount, 0) };
        }

        if (history.Samples is [.., var last] && !GrowthPlan.HasMoved(last.Free, free, 100))
            return;
        var (all, disk) = (writers.Values.ToList(), new DiskAmount(2000, free, 100));
        var consumers = all.ConvertAll(writer => new Consumer(writer.Id, writer.Subject, writer.Usage.Bytes));
        history = GrowthPlan.Next(history, new(TimeSpan.FromSeconds(second), free, consumers), 100);
        paused.AddRange(PausePlan.Choose(all, history, disk, amount).Select(writer => writer.Id));
        cause ??= PausePlan.FindCause(all, history, disk)?.Id;
    }
}
