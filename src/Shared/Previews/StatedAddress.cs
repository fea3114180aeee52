using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Previews;

/// <summary>A host that a container's variables or commands name. It never has the user, the password or the path of a URL.</summary>
/// <param name="Host">In lower case, and without brackets.</param>
/// <param name="Port">Null if the text states none.</param>
public sealed partial record StatedAddress(string Host, int? Port)
{
    private const string Container = "TaskTemplate.ContainerSpec";
    private const int MaxPasswordLength = 256;
    private const RegexOptions Options = RegexOptions.CultureInvariant | RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture;

    /// <summary>The ports that the clients of these servers use unless they get one.</summary>
    private static readonly (string Scheme, int Port)[] ServerPorts =
    [
        ("amqp", 5672), ("mariadb", 3306), ("memcache", 11211), ("mongodb", 27017), ("mssql", 1433), ("mysql", 3306), ("nats", 4222),
        ("pgsql", 5432), ("postgres", 5432), ("redis", 6379), ("sqlserver", 1433),
    ];

    /// <summary>The field of the service's spec.</summary>
    public required string Where { get; init; }

    /// <summary>Null for an address in a command.</summary>
    public string? Variable { get; init; }

    /// <summary>In lower case; null outside a URL.</summary>
    public string? Scheme { get; init; }

    /// <summary>The text says that this is a host. Otherwise it only looks like one, and may be a part of a password.</summary>
    public bool IsCertain { get; init; }

    public bool IsHttp => Scheme is "http" or "https" or "ws" or "wss";

    /// <summary>By a number, or as the default of a URL's scheme.</summary>
    internal bool StatesPort => (Port ?? NextNumber) is not null || Scheme is not null;

    /// <summary>The number in <c>HOST 5432</c> or <c>HOST -p 5432</c>. No text shows it, because it may be a password.</summary>
    private int? NextNumber { get; init; }

    public static IEnumerable<StatedAddress> List(ContainerSpec container)
    {
        LifecycleHook[] hooks = [.. container.Hooks?.PostStart ?? [], .. container.Hooks?.PreStop ?? []];
        return
        [
            .. ListInVariables(container.Env, "Env"), .. ListInCommand(container.Command, "Command"),
            .. ListInCommand(container.Args, "Args"), .. ListInCommand(container.Healthcheck?.Test ?? [], "Healthcheck"),
            .. ListInCommand(container.Orch?.Readiness?.Test ?? [], "Orch.Readiness"),
            .. hooks.SelectMany(hook => ListInVariables(hook.Env, "Hooks").Concat(ListInCommand(hook.Command, "Hooks"))),
        ];
    }

    /// <summary>The ports that a program may connect to; empty if the text does not show them.</summary>
    public IReadOnlyList<int> ListPorts() => (Port ?? NextNumber, Scheme) switch
    {
        ({ } port, _) => [port],
        (_, "http" or "ws") => [80],
        (_, "https" or "wss") => [443],
        _ => ListUsualPorts(),
    };

    public override string ToString()
    {
        var host = Host.Contains(':', StringComparison.Ordinal) ? $"[{Host}]" : Host;
        return Port is null ? host : FormattableString.Invariant($"{host}:{Port}");
    }

    /// <summary><c>redis://HOST</c> and <c>REDIS_HOST</c> mean one port. <c>DB_HOST</c> and <c>-h HOST</c> may mean any of them.</summary>
    private List<int> ListUsualPorts()
    {
        var hint = Scheme ?? Variable;
        var named = Array.FindAll(ServerPorts, server => hint?.Contains(server.Scheme, StringComparison.OrdinalIgnoreCase) == true);
        var mayBeAny = named.Length == 0 && (hint is null || DatabaseWord().IsMatch(hint));
        return [.. (mayBeAny ? ServerPorts : named).Select(server => server.Port)];
    }

    private static IEnumerable<StatedAddress> ListInCommand(IReadOnlyList<string> words, string member) =>
        Parse(string.Join(' ', words), member, isHostVariable: false);

    /// <summary><c>DB_PORT</c> has the port of <c>DB_HOST</c>.</summary>
    private static IEnumerable<StatedAddress> ListInVariables(IReadOnlyList<string> variables, string member)
    {
        var values = variables.Select(variable => variable.Split('=', 2)).Where(parts => parts.Length == 2)
            .ToLookup(parts => parts[0], parts => parts[1], StringComparer.OrdinalIgnoreCase);
        return
            from variable in values
            let suffix = HostSuffix().Match(variable.Key)
            let port = suffix.Success ? ParsePort(values[$"{variable.Key[..suffix.Index]}PORT"].LastOrDefault()) : null
            let isHostVariable = suffix.Success || IsHostWithPort(variable.Key, variable.Last())
            from address in Parse(WithBrackets(variable.Last()), member, isHostVariable)
            select address with { Variable = variable.Key, Port = address.Port ?? port };
    }

    /// <summary>A login can have that form too.</summary>
    private static bool IsHostWithPort(string name, string value) => HostWithPort().IsMatch(value) && !LoginWord().IsMatch(name);

    private static string WithBrackets(string value) =>
        value is not ['[', ..] && IPAddress.TryParse(value, out var ip) && ip.AddressFamily == AddressFamily.InterNetworkV6
            ? $"[{ip}]"
            : value;

    private static IEnumerable<StatedAddress> Parse(string text, string member, bool isHostVariable) =>
        from match in Address().Matches(text)
        let scheme = match.Groups["scheme"]
        let isNamed = scheme.Success || match.Groups["key"].Success || (isHostVariable && match.Index == 0)
        where isNamed || match.Groups["port"].Success || match.Groups["number"].Success
        select new StatedAddress(Normalize(match.Groups["host"].Value), ParsePort(match.Groups["port"].Value))
        {
            Where = $"{Container}.{member}", Scheme = scheme.Success ? scheme.Value.ToLowerInvariant() : null,
            NextNumber = ParsePort(match.Groups["number"].Value), IsCertain = isNamed && !MayBeInLogin(text, match.Groups["host"].Index),
        };

    /// <summary>An <c>@</c> before the next URL may end a password with a space or a slash.</summary>
    private static bool MayBeInLogin(string text, int start) =>
        text.Substring(start, Math.Min(text.Length - start, MaxPasswordLength)).Split("://")[0].Contains('@', StringComparison.Ordinal);

    private static string Normalize(string host) =>
        host is ['[', .. var inner, ']'] && IPAddress.TryParse(inner, out var ip) ? ip.ToString() : host.TrimEnd('.').ToLowerInvariant();

    private static int? ParsePort(string? text) =>
        ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) ? port : null;

    [GeneratedRegex("(host|hostname|hosts|server|servers|addr|address|endpoint|brokers)$", Options)]
    private static partial Regex HostSuffix();

    [GeneratedRegex(@"^[a-z0-9.-]+:[0-9]{1,5}(,|$)", Options)]
    private static partial Regex HostWithPort();

    [GeneratedRegex("auth|cred|key|login|pass|pw|secret|token|user", Options)]
    private static partial Regex LoginWord();

    [GeneratedRegex("db|database|dsn|connection|pg|sql", Options)]
    private static partial Regex DatabaseWord();

    /// <summary>
    /// A word, with what makes it a host before it, and with a port after it: <c>postgres://user:password@HOST:5432</c>,
    /// <c>Host=HOST;Port=5432</c>, <c>tcp(HOST:3306)</c>, <c>-h HOST -p 5432</c> and <c>nc HOST 5432</c>.
    /// </summary>
    [GeneratedRegex(
        @"(?<![\w.-])((?<scheme>[a-z][a-z0-9+]{0,30})://([^\s/]*@)?|(?<key>(--)?(host|server)=|tcp\(|(-h|--host) ))?"
        + @"(?<host>\[[0-9a-f:]+\]|(?>[\w.-]+))"
        + @"(((:|[; ]+port=| --port[= ])(?<port>[0-9]{1,5})| (-p )?(?<number>[0-9]{1,5}))(?![\w.@]))?",
        Options)]
    private static partial Regex Address();
}
