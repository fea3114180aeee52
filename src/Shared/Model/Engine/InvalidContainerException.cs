namespace Orchestrator.Shared.Model.Engine;

/// <summary>The request for a container is invalid; the exception lists all problems (400).</summary>
public sealed class InvalidContainerException(IReadOnlyList<Problem> problems) : Exception(
    string.Join("; ", problems.Select(p => p.Message)))
{
    public IReadOnlyList<Problem> Problems { get; } = problems;

    public InvalidContainerException(string where, string message)
        : this([new Problem(where, message)])
    {
    }
}
