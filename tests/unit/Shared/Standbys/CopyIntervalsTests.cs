using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Standbys;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Tests.Unit.Shared.Standbys;

public sealed class CopyIntervalsTests
{
    [Theory]
    [InlineData("copies=1", 1, 10, 210)]
    [InlineData("copies=1", 25, 25, 210)]
    [InlineData("copies=1", 600, 60, 210)]
    [InlineData("copies=1 failover.max_age=45s", 600, 15, 45)]
    [InlineData("copies=1 every=10s", 600, 10, 60)]
    [InlineData("copies=1 every=5m", 1, 300, 930)]
    public void Only_the_default_interval_grows_and_it_stays_below_a_third_of_max_age(string settings, int wanted, int interval, int maxAge)
    {
        var labels = settings.Split(' ').Select(setting => setting.Split('=')).ToDictionary(parts => $"orch.{parts[0]}", parts => parts[1]);
        var volume = new OwnedVolume
        {
            Name = "data", Id = "id", Epoch = 1, Primary = new("node"), Origin = new() { Kind = VolumeOriginKind.Existing },
            Options = new() { Labels = labels }, Policy = VolumeLabels.Parse(labels),
        };
        Assert.Equal(interval, CopyIntervals.Choose(volume, TimeSpan.FromSeconds(wanted)).TotalSeconds);
        Assert.Equal(maxAge, FailoverPolicy.MaxAge(volume)!.Value.TotalSeconds);
    }
}
