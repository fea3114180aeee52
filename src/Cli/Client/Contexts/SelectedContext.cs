namespace Orchestrator.Cli.Client.Contexts;

/// <summary>
/// The current context, and the flag, variable or file that selected it. The precedence is docker's, so that both clients talk to the same
/// daemon.
/// </summary>
internal sealed record SelectedContext(string Name, string ChosenBy)
{
    /// <summary>The context without files: the address of ORCH_HOST or DOCKER_HOST, or the default socket.</summary>
    internal const string Default = "default";

    internal bool IsDefault => Name == Default;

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
        return config.CurrentContext is { } current ? new(current, config.FilePath) : new(Default, Default);
    }
}
