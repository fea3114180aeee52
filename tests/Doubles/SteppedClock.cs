namespace Orchestrator.Tests.Doubles;

/// <summary>A clock whose timestamps move only when the test advances them.</summary>
internal sealed class SteppedClock : TimeProvider
{
    private long ticks;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => ticks;

    internal void Advance(TimeSpan by) => ticks += by.Ticks;
}
