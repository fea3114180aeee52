namespace Orchestrator.Worker.Network.Reconciliation;

/// <summary>The repairs and failures of one pass over the kernel's state.</summary>
internal sealed class RepairReport
{
    /// <summary>The objects that were wrong and are right again.</summary>
    internal List<string> Repaired { get; } = [];

    internal List<(string Subject, string Message)> Failures { get; } = [];

    /// <summary>Checks and repairs one object. A failure does not keep the pass from the other objects.</summary>
    /// <param name="repair">Returns whether the object was wrong.</param>
    internal void Run(string subject, Func<bool> repair)
    {
        try
        {
            if (repair())
                Repaired.Add(subject);
        }
        catch (Exception error) when (error is IOException or NetworkException)
        {
            Failures.Add((subject, $"{subject} cannot be repaired: {error.Message}"));
        }
    }

    /// <summary>The same for work whose changes are no repairs, or that reports them itself.</summary>
    internal void Run(string subject, Action work) => Run(subject, () =>
    {
        work();
        return false;
    });
}
