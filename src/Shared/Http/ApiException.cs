using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;

namespace Orchestrator.Shared.Http;

/// <summary>An error response to a request; thrown by handlers, written once at the API's edge.</summary>
public sealed class ApiException(int status, string message, IReadOnlyList<Problem>? problems = null, Exception? inner = null)
    : Exception(message, inner)
{
    /// <summary>The HTTP status code.</summary>
    public int Status { get; } = status;

    /// <summary>Every problem found; empty when the message says it all.</summary>
    public IReadOnlyList<Problem> Problems { get; } = problems ?? [];

    /// <summary>
    /// A refusal that the parameter <c>force</c> overrides. The flag's sentence is a separate problem, which a form replaces.
    /// </summary>
    public static ApiException NeedsForce(int status, string reason, string remedy) =>
        new(status, $"{reason}. {remedy}", [new("", reason), new("", remedy) { Member = ChangePlan.ForceMember }]);
}
