using Orchestrator.Cli.Client;

namespace Orchestrator.Cli.Commands.Setup;

/// <summary>The cluster that setup works on.</summary>
internal sealed record ClusterTarget
{
    /// <summary>A client of one of its managers; null for a new cluster.</summary>
    internal EngineClient? Client { get; init; }

    /// <summary>The saved context that leads to the cluster.</summary>
    internal string? Context { get; init; }

    /// <summary>No manager responds through <see cref="Context"/>, so it needs a new address.</summary>
    internal bool IsContextStale { get; init; }

    /// <summary>The value of <c>--name</c>, if no context has that name.</summary>
    internal string? NewName { get; init; }

    /// <summary>A flag or a variable has chosen the cluster.</summary>
    internal bool IsExplicit { get; init; }

    /// <summary>The flag, variable or context through which the cluster was found, for messages; null: through a named server.</summary>
    internal string? ChosenBy { get; init; }

    internal string? Warning { get; init; }

    internal static bool IsChosenExplicitly(Invocation call) => call.Context.IsExplicit || HasToken(call);

    /// <summary>The cluster that the command's own client leads to.</summary>
    internal static ClusterTarget FromClient(Invocation call) => new()
    {
        Client = call.Client,
        Context = IsChosenExplicitly(call) || call.Context.IsDefault ? null : call.Context.Name,
        IsExplicit = IsChosenExplicitly(call) || call.Context.IsDefault,
        ChosenBy = Describe(call),
    };

    internal static string Describe(Invocation call) => call.Context switch
    {
        _ when HasToken(call) => EngineAddress.TokenVariable,
        { IsDefault: false } selected => $"the context {selected.Name}",
        { IsExplicit: true } selected => selected.ChosenBy,
        _ => "this machine",
    };

    private static bool HasToken(Invocation call) =>
        !string.IsNullOrEmpty(call.Shell.Environment.GetValueOrDefault(EngineAddress.TokenVariable));
}
