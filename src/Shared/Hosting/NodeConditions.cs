using System.Collections.Immutable;
using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Hosting;

/// <summary>The current conditions of this node. The part that notices a fault raises and clears it, from any thread.</summary>
public sealed class NodeConditions(TimeProvider time)
{
    private readonly Lock guard = new();
    private ImmutableArray<NodeCondition> current = [];

    /// <summary>Signalled after <see cref="Current"/> has changed.</summary>
    public AsyncSignal Changed { get; } = new();

    /// <summary>Ordered by type and subject.</summary>
    public ImmutableArray<NodeCondition> Current
    {
        get
        {
            lock (guard)
                return current;
        }
    }

    /// <summary>Raises one condition, or clears it if <paramref name="message"/> is null.</summary>
    public void Set(string type, string subject, string? message) =>
        Replace(type, old => old.Subject == subject, message is null ? [] : [(subject, message)]);

    /// <summary>Replaces all conditions of a type.</summary>
    public void SetAll(string type, IEnumerable<(string Subject, string Message)> faults) => Replace(type, _ => true, [.. faults]);

    private void Replace(string type, Func<NodeCondition, bool> isReplaced, (string Subject, string Message)[] faults)
    {
        lock (guard)
        {
            var before = current;
            var raised = faults.DistinctBy(fault => fault.Subject).Select(fault => new NodeCondition
            {
                Type = type,
                Subject = fault.Subject,
                Message = fault.Message,
                Since = before.FirstOrDefault(old => old.Type == type && old.Subject == fault.Subject)?.Since ?? time.GetUtcNow(),
            });
            current =
            [
                .. before.Where(old => old.Type != type || !isReplaced(old)).Concat(raised)
                    .OrderBy(c => c.Type, StringComparer.Ordinal).ThenBy(c => c.Subject, StringComparer.Ordinal),
            ];
            if (current.SequenceEqual(before))
                return;
        }

        Changed.NotifyAll();
    }
}
