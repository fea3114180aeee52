using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Validation;

/// <summary>Collects every problem of a value instead of stopping at the first.</summary>
internal sealed class ProblemCollector
{
    private readonly List<Problem> problems = [];

    internal IReadOnlyList<Problem> Problems => problems;

    internal void Add(string where, string message, string? item = null) => problems.Add(new(where, message) { Item = item });

    internal void Add(IEnumerable<Problem> found) => problems.AddRange(found);

    internal void When(bool wrong, string where, string message, string? item = null)
    {
        if (wrong)
            Add(where, message, item);
    }

    internal void Unsupported(bool used, string where, string what) => When(used, where, what + " are not supported yet");
}
