namespace Orchestrator.Tests.Doubles;

/// <summary>Time that passes a thousand times as fast.</summary>
internal sealed class HastyClock : TimeProvider
{
    private const int Haste = 1000;

    public override long GetTimestamp() => System.GetTimestamp() * Haste;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        System.CreateTimer(callback, state, dueTime > TimeSpan.Zero ? dueTime / Haste : dueTime, period);
}
