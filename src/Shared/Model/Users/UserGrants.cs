using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Model.Users;

/// <summary>The grants of deployers, each <c>KIND</c> or <c>KIND:VALUE</c>. docs/guide/team.md says what each allows.</summary>
/// <remarks>Apply judges entries of release 0.11.0 with these, so existing grants keep their meaning and their refusals' texts.</remarks>
public static class UserGrants
{
    public const string Alias = "alias";
    public const string Auth = "auth";
    public const string Backups = "backups";
    public const string Bind = "bind";
    public const string ReadOnlyBind = "bind-ro";
    public const string Build = "build";
    public const string Capability = "capability";
    public const string Config = "config";
    public const string DataFrom = "data-from";
    public const string Device = "device";
    public const string HighPriority = "high-priority";
    public const string HostNamespaces = "host-namespaces";
    public const string HostResources = "host-resources";
    public const string Image = "image";
    public const string LogDriver = "log-driver";
    public const string Metadata = "metadata";
    public const string Middleware = "middleware";
    public const string Network = "network";
    public const string Port = "port";
    public const string Privileged = "privileged";
    public const string RemoteSources = "remote-sources";
    public const string Resource = "resource";
    public const string Route = "route";
    public const string Secret = "secret";
    public const string SecurityOptions = "security-options";
    public const string Subnets = "subnets";
    public const string Sysctl = "sysctl";
    public const string Traefik = "traefik";
    public const string View = "view";
    public const string Volume = "volume";
    public const string VolumeDrivers = "volume-drivers";

    private const string Advice = ": an admin can run \"orch user update ";

    /// <summary>Each kind as it is written, with a placeholder for its value.</summary>
    public static IReadOnlyList<string> Forms { get; } =
    [
        $"{Alias}:NAME", $"{Auth}:SERVICE", Backups, $"{Bind}:PATH", $"{ReadOnlyBind}:PATH", $"{Build}:REPOSITORY", $"{Capability}:NAME",
        $"{Config}:NAME", $"{DataFrom}:STACK", $"{Device}:PATH", HighPriority, HostNamespaces, HostResources,
        $"{Image}:REPOSITORY", $"{LogDriver}:NAME", Metadata, $"{Middleware}:NAME",
        $"{Network}:NAME", $"{Port}:NUMBER", Privileged, RemoteSources, $"{Resource}:KIND", $"{Route}:HOST", $"{Secret}:NAME",
        SecurityOptions, Subnets, $"{Sysctl}:NAME", Traefik, $"{View}:STACK", $"{Volume}:NAME", VolumeDrivers,
    ];

    /// <param name="needed">A grant without a wildcard.</param>
    public static bool Allow(UserSpec user, string needed) => user.Grants.Any(grant => grant == needed
        || (grant.EndsWith('*') && needed.StartsWith(grant[..^1], StringComparison.Ordinal))
        || (grant.StartsWith($"{Route}:*.", StringComparison.Ordinal) && needed.StartsWith($"{Route}:", StringComparison.Ordinal)
            && needed.EndsWith(grant[$"{Route}:*".Length..], StringComparison.Ordinal)));

    /// <summary>Whether the user has the grant to view this stack. No grant covers the objects without a stack.</summary>
    public static bool Views(UserSpec user, string? stack) => stack is [_, ..] && Allow(user, $"{View}:{stack}");

    public static bool ViewsAny(UserSpec user) => user.Grants.Any(grant => grant.StartsWith($"{View}:", StringComparison.Ordinal));

    /// <summary>The refusal of something that only a grant allows; null if the user has the grant.</summary>
    /// <param name="subject">The beginning of the sentence, such as <c>a privileged container</c>.</param>
    public static string? Refuse(UserSpec user, string subject, string needed)
    {
        if (Allow(user, needed))
            return null;
        var advice = $"{subject} needs a grant{Advice}{user.Name} --grant-add {ShellQuoting.Quote(needed)}\"";
        if (user.GetsReleasedTexts)
            return advice;
        return Check(Normalize(needed)) is null ? advice + DescribeRisk(needed) : $"{subject} needs an admin: no grant can name it";
    }

    /// <summary>
    /// The refusal without its command, for a request that also has a mistake which no grant mends. The grant would stay after the
    /// correction, which may not need it.
    /// </summary>
    public static Problem WithoutAdvice(Problem refusal) => refusal with { Message = refusal.Message.Split(Advice, 2)[0] };

    private static string DescribeRisk(string grant) => grant.Split(':', 2) switch
    {
        [Backups or HostNamespaces or Privileged or SecurityOptions or VolumeDrivers] or [Network, "host"] =>
            ". That grant is as good as root on the nodes",
        [Bind or ReadOnlyBind or Capability or Device, _] => ". Such a grant can be as good as root on the nodes",
        _ => "",
    };

    /// <summary>The spelling that is stored and compared.</summary>
    public static string Normalize(string grant) => grant.Split(':', 2) switch
    {
        [Capability, not ("" or "*") and var name] => $"{Capability}:{CapabilityNames.FullName(name)}",
        [Route, var host] => $"{Route}:{HostNames.Normalize(host) ?? host}",
        [(Image or Build) and var kind, var name] when Repository(name) is { } repository => $"{kind}:{repository}",
        _ => grant,
    };

    /// <summary>The problem of a normalized grant; null if it is valid.</summary>
    public static string? Check(string grant)
    {
        var parts = grant.Split(':', 2);
        if (Forms.FirstOrDefault(known => known.Split(':')[0] == parts[0]) is not { } form)
            return $"'{grant}' is not a grant: use {string.Join(", ", Forms)}";
        var isValid = (form.Split(':'), parts) switch
        {
            ([_], [_]) => true,
            ([_, "PATH"], [_, var path]) => path.StartsWith('/') && !path.Contains('*', StringComparison.Ordinal)
                && !path.Contains("{{", StringComparison.Ordinal),
            ([_, _], [_, "*"]) => true,
            ([_, "NUMBER"], [_, var number]) => number is "0" or [>= '1' and <= '9', ..] && number.All(char.IsAsciiDigit),
            ([Capability, _], [_, var name]) => CapabilityNames.IsKnown(name),
            ([Route, _], [_, var host]) => HostNames.Normalize(host) is not null,
            ([View, _], [_, [_, ..] name]) =>
                (name.EndsWith('*') ? name[..^1] : name).All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-'),
            ([_, "REPOSITORY"], [_, var name]) => Repository(name.EndsWith('*') ? name[..^1] + "x" : name) is not null,
            ([_, _], [_, [_, ..] name]) => !name[..^1].Contains('*', StringComparison.Ordinal),
            _ => false,
        };
        return isValid && !grant.Any(char.IsControl) ? null : $"'{grant}' is not valid: write {form}{Hint(form)}";
    }

    private static string Hint(string form) => form.Split(':') switch
    {
        [_, "PATH"] => ", with one absolute path: a link in a folder could lead out of it, so there is no wildcard",
        [_, "REPOSITORY"] => ", without a tag",
        _ => "",
    };

    /// <summary>Null if the text is not the name of a repository, or has a tag or a digest.</summary>
    private static string? Repository(string name) =>
        ImageReference.TryParse($"{name}:tag", out var image, out _) ? image!.FamiliarRepository : null;
}
