namespace Orchestrator.Cli.Client.Contexts;

/// <summary>
/// The current context, and the flag, variable or file that selected it. Flags and variables have docker's precedence. Docker's current
/// context counts only until orch has its own, because Docker Desktop changes that setting whenever it starts.
/// </summary>
internal sealed record SelectedContext(string Name, string ChosenBy)
{
    /// <summary>The context without files: the address of ORCH_HOST or DOCKER_HOST, or the default socket.</summary>
    internal const string Default = "default";

    private const string DesktopPrefix = "desktop-";

    internal bool IsDefault => Name == Default;

    /// <summary>A flag or a variable has selected it.</summary>
    internal bool IsExplicit { get; init; } = true;

    internal static SelectedContext Resolve(EngineFlags flags, IReadOnlyDictionary<string, string> environment)
    {
        if (!string.IsNullOrEmpty(flags.Context))
            return string.IsNullOrEmpty(flags.Host)
                ? new(flags.Context, "--context")
                : throw new EngineUnreachableException("conflicting options: cannot specify both --host and --context");
        if (!string.IsNullOrEmpty(flags.Host))
            return new(Default, "-H");
        foreach (var variable in EngineAddress.HostVariables)
        {
            if (environment.GetValueOrDefault(variable) is { Length: > 0 })
                return new(Default, variable);
        }

        if (environment.GetValueOrDefault("DOCKER_CONTEXT") is { Length: > 0 } named)
            return new(named, "DOCKER_CONTEXT");
        var config = ClientConfig.Create(environment, flags.Config);
        if (config.OwnContext is { } own)
            return new(own, config.OwnContextPath) { IsExplicit = false };
        return config.DockerContext is { } current && !current.StartsWith(DesktopPrefix, StringComparison.Ordinal)
            ? new(current, config.FilePath) { IsExplicit = false }
            : new(Default, Default) { IsExplicit = false };
    }
}
