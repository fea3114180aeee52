using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Volumes.Backups;

namespace Orchestrator.Tests.Unit.Worker.Volumes.Backups;

/// <summary>A letter is a snapshot: s is scheduled, r is requested, e is of an earlier history, and f is dated in the future.</summary>
public sealed class RetentionPlanTests
{
    [Theory]
    [InlineData("ss", "daily=7", "history=now --keep-daily=7")]
    [InlineData("srrr", "daily=7", "")]
    [InlineData("rrr", "last=1", "")]
    [InlineData("eees", "last=1", "")]
    [InlineData("sss", "last=3,daily=7", "")]
    [InlineData("rr", "requested=2", "")]
    [InlineData("ssrrr", "requested=2", "requested=now --keep-last=2")]
    [InlineData("ssrrr", "last=1,requested=2", "history=now --keep-last=1; requested=now --keep-last=2")]
    [InlineData("fss", "last=1,daily=7", "history=now --keep-last=2 --keep-daily=8")]
    public void Periods_see_only_the_scheduled_snapshots_of_the_present_history(string snapshots, string keep, string expected)
    {
        var now = DateTimeOffset.UnixEpoch;
        var all = snapshots.Select(kind => new BackupSnapshot
        {
            Id = "", History = kind == 'e' ? "earlier" : "now", IsRequested = kind == 'r', Time = now.AddDays(kind == 'f' ? 60 : -1),
        });
        var limits = keep.Split(',').Select(pair => pair.Split('=')).ToDictionary(p => p[0], p => p[1]);
        var plans = RetentionPlan.Make([.. all], "now", limits, now);
        Assert.Equal(expected, string.Join("; ", plans.Select(plan => $"{plan.Tags} {string.Join(' ', plan.Keep)}")));
    }
}
