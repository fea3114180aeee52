using Orchestrator.Shared.Model;
using Orchestrator.Shared.Settings;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Tests.Unit.Shared.Model;

/// <summary>Early releases stored any label, and Apply must read a wrong one as release 0.11.0 does.</summary>
public sealed class StoredLabelTests
{
    [Theory]
    [InlineData("canary.weight=x", "canary.replicas=1")]
    [InlineData("canary.for=9000h canary.max_errors=100%", "canary.replicas=1 canary.for=9000h0m0s canary.max_errors=100%")]
    [InlineData("canary.replicas=0 canary.weight=5", "")]
    [InlineData("canary.for=1d", "")]
    [InlineData("canary.other=1", "")]
    [InlineData("schedule=a schedule.cron=b schedule.overlap=Queue schedule.timeout=1d", "schedule.cron=a")]
    [InlineData("schedule.cron=b schedule.history=0 schedule.deadline=1ms", "schedule.cron=b schedule.deadline=1ms schedule.history=0")]
    [InlineData("schedule.zone=UTC", "")]
    [InlineData("autoscale.max=200000 autoscale.cooldown=0", "autoscale.max=200000 autoscale.cooldown=0s")]
    [InlineData("autoscale.max=0", "")]
    [InlineData("autoscale.max=2 autoscale.cpu=70", "")]
    [InlineData("autoscale.min=1", "")]
    public void A_wrong_label_of_a_service_keeps_its_meaning(string labels, string expected)
    {
        var spec = new ServiceSpec { Labels = Labels(labels) };
        var read = CanaryOptions.Effective(spec) is { } canary ? CanaryOptions.Table.List(canary)
            : ScheduleOptions.Effective(spec) is { } schedule ? ScheduleOptions.Table.List(schedule)
            : AutoscaleOptions.Effective(spec) is { } config ? AutoscaleOptions.Table.List(config)
            : [];
        Assert.Equal(expected, string.Join(' ', read.Select(pair => $"{pair.Key}={pair.Value}")));
    }

    [Fact]
    public void A_wrong_label_of_a_volume_keeps_its_meaning()
    {
        Assert.Equal(new() { Copies = 9 }, VolumeLabels.Parse(Labels("data=Follow copies=9 every=0 backup.to=/b")));
        var backup = VolumeLabels.Parse(Labels("backup.keep.z=x backup.to= backup.password= backup.keep.daily=0")).Backup;
        Assert.Equal("daily=0 z=x", string.Join(' ', backup!.Keep.Select(pair => $"{pair.Key}={pair.Value}")));
    }

    private static Dictionary<string, string> Labels(string text) =>
        text.Split(' ').Select(pair => pair.Split('=')).ToDictionary(pair => $"orch.{pair[0]}", pair => pair[1], StringComparer.Ordinal);
}
