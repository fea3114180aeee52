using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Unit.Shared.Protocol;

public sealed class HeartbeatTimeoutTests
{
    [Theory]
    [InlineData(0.9, 0, 2)]
    [InlineData(3, 0, 6)]
    [InlineData(60, 0, 10)]
    [InlineData(3, 1, 5.4)]
    [InlineData(60, 22, 2)]
    public void It_is_twice_the_slowest_recent_call_within_its_limits(double slowSeconds, int fastCalls, double seconds)
    {
        var timeout = new HeartbeatTimeout();
        timeout.Add(TimeSpan.FromSeconds(slowSeconds));
        for (var call = 0; call < fastCalls; call++)
            timeout.Add(TimeSpan.FromMilliseconds(1));
        Assert.Equal(seconds, timeout.Current.TotalSeconds, precision: 3);
    }
}
