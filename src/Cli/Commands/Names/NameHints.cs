using Orchestrator.Cli.Commands.Completions;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Names;

/// <summary>Offers existing names for an unknown one. It only adds a line to the error, so it serves destructive commands too.</summary>
internal static class NameHints
{
    /// <summary>The error, with a further line if it reports an unknown name and the daemon has a likely one.</summary>
    internal static async Task<string> WithHintAsync(this Invocation call, string error, CancellationToken stop) =>
        call.HasClient && NameHintPlan.Parse(error) is { } missing && await FindAsync(call, missing, stop) is { } hint
            ? $"{error}\n{hint}"
            : error;

    private static async Task<string?> FindAsync(Invocation call, MissingName missing, CancellationToken stop)
    {
        var name = ShellQuoting.Quote(ControlCharacters.Escape(missing.Name));
        if (missing.Noun is "SERVICE" or "CONTAINER" or "NAME" && (await FetchAsync("STACK")).Contains(missing.Name))
            return $"{name} is a stack. See its services: orch stack services {name}";
        if (missing.Noun is "VOLUME" && (await FetchAsync("STACK")).Contains(missing.Name))
            return $"{name} is a stack. See its volumes: orch stack mounts {name}";
        var services = missing.Noun is "CONTAINER" or "STACK" ? await FetchAsync("SERVICE") : [];
        if (services.Contains(missing.Name))
            return $"{name} is a service. See its tasks: orch service ps {name}";
        return NameHintPlan.Offer(NameHintPlan.Candidates(missing, await FetchAsync(missing.Noun)))
            ?? (NameHintPlan.Candidates(missing, services) is [_, ..] meant
                ? $"Did you mean the service {NameHintPlan.List(meant)}?"
                : null);

        Task<IReadOnlyList<string>> FetchAsync(string noun) => CompletionNames.FetchAsync(call, noun, stop);
    }
}
