using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Agent.Standbys;

namespace Orchestrator.Tests.Unit.Worker.Agent.Standbys;

public sealed class StandbySenderTests
{
    private static readonly DateTimeOffset Stop = DateTimeOffset.UnixEpoch.AddDays(1);
    private static readonly NodeId Primary = new("primary"), Standby = new("standby");

    [Theory]
    [InlineData(-1, null, null, true)]
    [InlineData(1, null, null, false)]
    [InlineData(-1, "refused", null, false)]
    [InlineData(-1, null, "third", true)]
    [InlineData(-1, null, "standby", false)]
    public void A_shutdown_waits_only_for_a_last_copy_that_is_being_sent(int seconds, string? error, string? target, bool isOwed)
    {
        var volume = new OwnedVolume
        {
            Name = "data", Id = "id", Epoch = 1, Primary = Primary, Origin = new() { Kind = VolumeOriginKind.Move }, Standbys = [Standby],
            Move = target is null ? null : new() { Number = 1, Target = new(target) },
        };
        var status = new VolumeStatus { Standbys = [new() { Node = Standby, SnapshotTime = Stop.AddSeconds(seconds), Error = error }] };
        Assert.Equal(isOwed, StandbySender.OwesCopy(new(Primary, new() { Volume = volume }), status, Stop));
    }
}
