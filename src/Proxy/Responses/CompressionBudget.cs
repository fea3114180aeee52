namespace Orchestrator.Proxy.Responses;

/// <summary>Counts the responses that are being compressed. Further ones are sent as they are. Thread-safe.</summary>
internal sealed class CompressionBudget(int max)
{
    private int used;

    internal bool TryTake()
    {
        if (Interlocked.Increment(ref used) <= max)
            return true;
        Return();
        return false;
    }

    internal void Return() => Interlocked.Decrement(ref used);
}
