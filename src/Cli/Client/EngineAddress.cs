using Orchestrator.Cli.Client.Contexts;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Security;

namespace Orchestrator.Cli.Client;

/// <summary>The daemon's address, and whether a flag, a variable or the default chose it.</summary>
/// <param name="Path">The path of the unix socket; empty for TCP.</param>
/// <param name="ChosenBy"><c>-H</c>, <c>ORCH_HOST</c>, <c>DOCKER_HOST</c>, a context, or <c>default</c>.</param>
internal sealed record EngineAddress(string Path, string ChosenBy)
{
    internal const string DefaultPath = "/run/orch/orch.sock";

    internal const string TokenVariable = "ORCH_TOKEN";

    /// <summary>The user's token, which every call carries; null if the client has none.</summary>
    internal UserToken? Token { get; init; }

    /// <summary>Further managers, which are tried if <see cref="Tcp"/> cannot be reached.</summary>
    internal IReadOnlyList<EngineTcp> Fallbacks { get; init; } = [];

    /// <summary>Host, port and certificate files for TCP; null for a unix socket.</summary>
    internal EngineTcp? Tcp { get; init; }

    /// <summary>The other host, which ssh connects to; null for the other two.</summary>
    internal SshAddress? Ssh { get; init; }

    /// <summary>The context that has the other managers for <see cref="Ssh"/>; null if only that server is meant.</summary>
    internal SavedContext? Context { get; init; }

    /// <summary>This program has no daemon that the user could start.</summary>
    internal bool IsForClientProgram { get; init; }

    internal static string[] HostVariables { get; } = ["ORCH_HOST", "DOCKER_HOST"];

    internal string Url =>
        Ssh is not null ? Ssh.Url : Tcp is { } tcp
            ? $"tcp://{(tcp.Host.Contains(':', StringComparison.Ordinal) ? $"[{tcp.Host}]" : tcp.Host)}:{tcp.Port}"
            : $"unix://{Path}";

    /// <summary>
    /// Uses the flag if given, otherwise ORCH_HOST, ORCH_TOKEN, DOCKER_HOST, the context in force or the default socket, in this order.
    /// </summary>
    /// <exception cref="EngineUnreachableException">The text is not an address that this client can use, or there is no such
    /// context.</exception>
    internal static EngineAddress Find(EngineFlags flags, IReadOnlyDictionary<string, string> environment)
    {
        if (string.IsNullOrEmpty(flags.Context) && environment.GetValueOrDefault(TokenVariable) is { Length: > 0 } token)
            return FromToken(token.Trim(), flags, environment);
        var choice = SelectedContext.Resolve(flags, environment);
        if (!choice.IsDefault)
            return FromContext(choice, flags, environment);
        if (!string.IsNullOrEmpty(flags.Host))
            return Parse(flags.Host, "-H", flags, environment);
        foreach (var variable in HostVariables)
        {
            if (environment.TryGetValue(variable, out var value) && value.Length > 0)
                return Parse(value, variable, flags, environment);
        }

        return Socket(DefaultPath, "default", flags);
    }

    /// <summary>DOCKER_HOST does not count: in a CI job it names the daemon that builds, which must not get the token.</summary>
    private static EngineAddress FromToken(string text, EngineFlags flags, IReadOnlyDictionary<string, string> environment)
    {
        var token = UserToken.Parse(text) ?? throw new EngineUnreachableException(
            $"{TokenVariable} is not a user's token: set it to the whole line that \"orch user create\" printed");
        List<EngineAddress> managers = !string.IsNullOrEmpty(flags.Host) ? [Parse(flags.Host, "-H", flags, environment)]
            : environment.GetValueOrDefault("ORCH_HOST") is { Length: > 0 } host ? [Parse(host, "ORCH_HOST", flags, environment)]
            : [.. token.Addresses.Select(address => Parse($"tcp://{address}", TokenVariable, flags, environment))];
        return WithToken(managers, token);
    }

    private static EngineAddress WithToken(List<EngineAddress> managers, UserToken token) => managers[0] with
    {
        Token = token,
        Tcp = managers[0].Tcp is { } first ? first with { Pin = token.Pin } : null,
        Fallbacks = [.. managers.Skip(1).Select(other => other.Tcp! with { Pin = token.Pin })],
    };

    private static EngineAddress FromContext(SelectedContext choice, EngineFlags flags, IReadOnlyDictionary<string, string> environment)
    {
        var store = new ContextStore(ClientConfig.Create(environment, flags.Config).Folder);
        var chosenBy = $"context \"{choice.Name}\"";
        if (store.Find(choice.Name) is not { } context)
            throw new EngineUnreachableException($"{chosenBy}, chosen by {choice.ChosenBy}, does not exist: \"orch context ls\" lists the contexts, and \"orch context use default\" returns to the default");
        if (context.Host.Length == 0)
            return Socket(DefaultPath, chosenBy, flags);

        // A login's token knows several managers. It no longer counts when the context was given another address.
        if (store.FindToken(choice.Name) is { } token && context.Host == $"tcp://{token.Addresses[0]}")
            return WithToken([.. token.Addresses.Select(one => Parse($"tcp://{one}", chosenBy, flags, environment))], token);
        var files = System.IO.Path.Combine(store.TlsFolder(choice.Name), ContextStore.Endpoint);
        if (context.SkipsVerify)
            throw new EngineUnreachableException($"{chosenBy} skips verification of the daemon's certificate, which is not allowed: "
                + "another host could pose as the daemon and read every secret. Give it the daemon's CA: orch context update "
                + $"{ShellQuoting.Quote(choice.Name)} --docker host={ShellQuoting.Quote(context.Host)},ca=FILE,cert=FILE,key=FILE");
        var address = Parse(context.Host, chosenBy, flags with
        {
            Authority = flags.Authority ?? Own("ca.pem"),
            Certificate = flags.Certificate ?? Own("cert.pem"),
            Key = flags.Key ?? Own("key.pem"),
            SshOptions = [.. flags.SshOptions.Union(context.SshOptions, StringComparer.Ordinal)],
        }, environment);
        return flags.IsForOneHost ? address : address with { Context = new(store, context) };

        string? Own(string file) =>
            ApiAddress.IsTcp(context.Host) && System.IO.Path.Combine(files, file) is var path && File.Exists(path) ? path : null;
    }

    private static EngineAddress Parse(string text, string chosenBy, EngineFlags flags, IReadOnlyDictionary<string, string> environment)
    {
        if (text.StartsWith("unix://", StringComparison.Ordinal))
            return Socket(text["unix://".Length..], chosenBy, flags);
        if (text.StartsWith('/'))
            return Socket(text, chosenBy, flags);
        if (text.StartsWith(SshAddress.Scheme, StringComparison.Ordinal))
            return new EngineAddress("", chosenBy)
            {
                Ssh = SshAddress.Parse(text) is { } ssh
                    ? ssh with { Options = flags.SshOptions }
                    : throw new EngineUnreachableException(
                        $"{chosenBy} is '{text}', which is not an address: write ssh://[USER@]HOST[:PORT][/PATH-OF-THE-SOCKET]"),
            };
        if (!ApiAddress.IsTcp(text))
            throw new EngineUnreachableException(
                $"{chosenBy} is '{text}', which is not an address: write unix:///PATH, tcp://HOST:PORT or ssh://USER@HOST");
        if (ApiAddress.Parse(text, out var misread) is not { } parsed)
            throw new EngineUnreachableException($"{chosenBy} is '{text}', which {misread}");
        if (flags.Verify == false)
            throw new EngineUnreachableException("--tlsverify=false is refused: without verification of the daemon's certificate, another "
                + "host could pose as the daemon and read every secret");
        return new EngineAddress("", chosenBy) { Tcp = new EngineTcp(parsed.Host, parsed.Port, Files(flags, environment)) };
    }

    /// <summary>Finds the files like docker: each by its flag, otherwise by its usual name in one folder.</summary>
    private static TlsFiles Files(EngineFlags flags, IReadOnlyDictionary<string, string> environment)
    {
        var folder = Set("ORCH_CERT_PATH") ?? Set("DOCKER_CERT_PATH") ?? ClientConfig.Create(environment, flags.Config).Folder;
        return new TlsFiles(
            flags.Authority ?? System.IO.Path.Combine(folder, "ca.pem"),
            flags.Certificate ?? System.IO.Path.Combine(folder, "cert.pem"),
            flags.Key ?? System.IO.Path.Combine(folder, "key.pem"));

        string? Set(string variable) => environment.GetValueOrDefault(variable) is { Length: > 0 } value ? value : null;
    }

    private static EngineAddress Socket(string path, string chosenBy, EngineFlags flags)
    {
        if (path.Length == 0)
            throw new EngineUnreachableException($"{chosenBy} is 'unix://', which has no path: write unix:///PATH");
        (string Flag, bool Given)[] given =
        [
            ("--tls", flags.Tls), ("--tlsverify", flags.Verify == true), (TlsFiles.AuthorityFlag, flags.Authority is not null),
            (TlsFiles.CertificateFlag, flags.Certificate is not null), (TlsFiles.KeyFlag, flags.Key is not null),
        ];
        var idle = given.Where(g => g.Given).Select(g => g.Flag).ToList();
        return idle.Count == 0
            ? new EngineAddress(path, chosenBy)
            : throw new EngineUnreachableException($"{string.Join(", ", idle)}: only for a daemon over TCP, but unix://{path} is a socket "
                + "of this host; specify the daemon with -H tcp://HOST:PORT");
    }
}

/// <summary>A daemon over TCP.</summary>
internal sealed record EngineTcp(string Host, int Port, TlsFiles Files)
{
    /// <summary>Without TLS. Only the Docker of an import can be reached so: orch's daemon always has TLS.</summary>
    internal bool IsPlain { get; init; }

    /// <summary>The digest of the daemon's key, from a user's token. With it the files are not used.</summary>
    internal string? Pin { get; init; }
}
