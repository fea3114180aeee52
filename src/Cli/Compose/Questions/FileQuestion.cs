using Orchestrator.Shared.Model.Changes;

namespace Orchestrator.Cli.Compose.Questions;

/// <summary>A question that a stack's files raise.</summary>
/// <param name="Services">The keys of the services whose deploy needs the answer; null: all.</param>
internal sealed record FileQuestion(Question Question, IReadOnlyCollection<string>? Services = null)
{
    internal bool Concerns(IEnumerable<ComposeService> chosen) => Services is null || chosen.Any(one => Services.Contains(one.Name));
}
