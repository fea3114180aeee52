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
    /// <param name="since">The start of a fault that was noticed late; null: now.</param>
    public void Set(string type, string subject, string? message, DateTimeOffset? since = null) =>
        Replace(type, old => old.Subject == subject, message is null ? [] : [(subject, message)], since);

    /// <summary>Replaces all conditions of a type.</summary>
    public void SetAll(string type, IEnumerable<(string Subject, string Message)> faults) =>
        Replace(type, _ => true, [.. faults], since: null);

    private void Replace(
        string type, Func<NodeCondition, bool> isReplaced, (string Subject, string Message)[] faults, DateTimeOffset? since)
    {
        lock (guard)
        {
            var before = current;
            var raised = faults.DistinctBy(fault => fault.Subject).Select(fault => new NodeCondition
            {
                Type = type,
                Subject = fault.Subject,
                Message = fault.Message,
                Since = before.FirstOrDefault(old => old.Type == type && old.Subject == fault.Subject)?.Since ?? since ?? time.GetUtcNow(),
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
