using Orchestrator.Cli.Compose.Parsing;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Compose;

/// <summary>The build settings of a service's image.</summary>
internal sealed record ComposeBuild
{
    /// <summary>A folder or a URL. The folders of a stack file are absolute.</summary>
    public required string Context { get; init; }
    public required SourceLocation At { get; init; }
    public string? Dockerfile { get; init; }

    /// <summary>The text of a Dockerfile that is written in the stack file.</summary>
    public string? DockerfileText { get; init; }
    public IReadOnlyDictionary<string, string> Args { get; init; } = new Dictionary<string, string>();
    public IReadOnlyDictionary<string, string> Labels { get; init; } = new Dictionary<string, string>();
    public IReadOnlyList<string> Tags { get; init; } = [];

    /// <summary>Such as <c>linux/arm64</c>. Empty: the daemon's.</summary>
    public IReadOnlyList<string> Platforms { get; init; } = [];

    public string? Target { get; init; }
    public bool NoCache { get; init; }

    /// <summary>Whether the build asks registries for newer base images.</summary>
    public bool Pull { get; init; }

    /// <summary>Further folders, URLs or <c>service:NAME</c>, by the name that the Dockerfile uses.</summary>
    public IReadOnlyList<PairNode> Contexts { get; init; } = [];

    /// <summary>The name of a reference's file is the secret's id in the Dockerfile.</summary>
    public IReadOnlyList<ComposeReference> Secrets { get; init; } = [];

    /// <summary>Sockets of SSH agents by name. Without a value, the socket is the one in <c>SSH_AUTH_SOCK</c>.</summary>
    public IReadOnlyList<PairNode> Agents { get; init; } = [];

    public BuildStepSettings Steps { get; init; } = new();

    /// <summary>As the flag <c>--provenance</c> has it; null: the image does not say how it was built.</summary>
    public string? Provenance { get; init; }

    /// <summary>The reasons why orch cannot build the image. They matter only if the image has no other source.</summary>
    public IReadOnlyList<BuildBlocker> Blockers { get; init; } = [];

    /// <summary>Whether one build serves both. A member that is not named here is compared as the record compares it.</summary>
    internal bool MakesSameImage(ComposeBuild other)
    {
        var steps = other.Steps with { Hosts = Steps.Hosts, Ulimits = Steps.Ulimits, Entitlements = Steps.Entitlements };
        var rest = other with
        {
            At = At, Tags = Tags, Args = Args, Labels = Labels, Platforms = Platforms, Contexts = Contexts, Secrets = Secrets,
            Agents = Agents, Blockers = Blockers, Steps = steps,
        };
        return rest == this && other.Blockers.Count == 0 && ListItems().SequenceEqual(other.ListItems());
    }

    /// <summary>Whether the daemon fetches a context: a repository, an archive or an image. Any other context is a path.</summary>
    internal static bool IsUrl(string context) =>
        context.Contains("://", StringComparison.Ordinal) || context.StartsWith("git@", StringComparison.Ordinal);

    /// <summary>The key of the service whose image is a further context; null for any other context.</summary>
    internal static string? ServiceOf(string? context) => context?.Split(':', 2) is ["service", var key] ? key : null;

    internal IEnumerable<string> ListBaseServices() => Contexts.Select(context => ServiceOf(context.Value)).OfType<string>();

    private IEnumerable<(string List, string Name, string? Value)> ListItems() =>
    [
        .. Args.OrderBy(pair => pair.Key, StringComparer.Ordinal).Select(pair => (nameof(Args), pair.Key, (string?)pair.Value)),
        .. Labels.OrderBy(pair => pair.Key, StringComparer.Ordinal).Select(pair => (nameof(Labels), pair.Key, (string?)pair.Value)),
        .. Contexts.Select(pair => (nameof(Contexts), pair.Name, pair.Value)),
        .. Agents.Select(pair => (nameof(Agents), pair.Name, pair.Value)),
        .. Secrets.Select(secret => (nameof(Secrets), secret.Source, (string?)secret.File.Name)),
        .. Platforms.Select(platform => (nameof(Platforms), platform, (string?)null)),
        .. Steps.Hosts.Select(host => (nameof(Steps.Hosts), host, (string?)null)),
        .. Steps.Entitlements.Select(name => (nameof(Steps.Entitlements), name, (string?)null)),
        .. Steps.Ulimits.Select(limit => (nameof(Steps.Ulimits), limit.Name, (string?)$"{limit.Soft}:{limit.Hard}")),
    ];
}

/// <summary>The settings of the containers in which a build runs its RUN steps.</summary>
internal sealed record BuildStepSettings
{
    public string? Network { get; init; }

    /// <summary>Each is <c>name:address</c>.</summary>
    public IReadOnlyList<string> Hosts { get; init; } = [];

    /// <summary>In bytes.</summary>
    public long? ShmSize { get; init; }
    public IReadOnlyList<Ulimit> Ulimits { get; init; } = [];

    /// <summary><c>network.host</c> and <c>security.insecure</c>.</summary>
    public IReadOnlyList<string> Entitlements { get; init; } = [];
}

/// <summary>A part of <c>build</c> that cannot work.</summary>
internal sealed record BuildBlocker(SourceLocation At, string Message)
{
    public override string ToString() => $"{At}: {Message}";
}
