using System.CommandLine;
using System.CommandLine.Parsing;
using Orchestrator.Cli.Client;
using Orchestrator.Shared.Security;

namespace Orchestrator.Cli.Commands;

/// <summary>
/// The options before the command's name, which select the daemon. Commands may have options with the same names, which follow the
/// command's name.
/// </summary>
internal static class RootFlags
{
    private static readonly string[] Levels = ["debug", "info", "warn", "error", "fatal"];

    internal static void AddTo(Command root)
    {
        root.Options.Add(Flags.Text("--config", "Location of client config files (default: DOCKER_CONFIG or ~/.docker)", "folder"));
        root.Options.Add(Flags.Text("--context", "Name of the context to use to connect to the daemon (overrides the host variables and the default context set with \"orch context use\")", "string", "-c"));
        root.Options.Add(Flags.Switch("--debug", "Print each request to the daemon on standard error", "-D"));
        root.Options.Add(
            Flags.Text("--host", $"Daemon socket to connect to (default: ORCH_HOST, DOCKER_HOST, the current context or unix://{EngineAddress.DefaultPath})", "unix://PATH|tcp://HOST:PORT|ssh://HOST", "-H"));
        root.Options.Add(Flags.Text("--log-level", "\"debug\" is the same as --debug. The client logs nothing else, so \"info\", "
            + "\"warn\", \"error\" and \"fatal\" have no effect", "string", "-l"));
        root.Options.Add(Flags.Switch("--tls", "Use TLS (always on for TCP)"));
        root.Options.Add(Flags.Switch("--tlsverify", "Use TLS and verify the remote (always on for TCP)"));
        root.Options.Add(
            Flags.Text(TlsFiles.AuthorityFlag, "Trust certs signed only by this CA (default: ca.pem in ORCH_CERT_PATH, DOCKER_CERT_PATH or the folder of the client config)", "file"));
        root.Options.Add(
            Flags.Text(TlsFiles.CertificateFlag, "Path to TLS certificate file (default: cert.pem in the same folder)", "file"));
        root.Options.Add(Flags.Text(TlsFiles.KeyFlag, "Path to TLS key file (default: key.pem in the same folder)", "file"));
    }

    internal static EngineFlags Parse(ParseResult parsed)
    {
        var options = parsed.RootCommandResult.Command.Options;
        var level = Text("--log-level");
        if (level is not null && !Levels.Contains(level))
            throw new CommandException($"unable to parse logging level: {level}: use one of {string.Join(", ", Levels)}");
        return new EngineFlags(
            Text("--host"), Switch("--tlsverify"), Text(TlsFiles.AuthorityFlag), Text(TlsFiles.CertificateFlag), Text(TlsFiles.KeyFlag))
        {
            Context = Text("--context"),
            Config = Text("--config"),
            IsForOneHost = ActsOnOneHost(parsed.CommandResult.Command),
            Tls = Switch("--tls") ?? false,
            Debug = Switch("--debug") is true || level == "debug",
        };

        // The parser does not report a repeated option of the root. The last one counts, so that it can replace that of an alias.
        string? Text(string name) => Given(name)?.Tokens is [.., var last] ? last.Value : null;

        bool? Switch(string name) =>
            Given(name) is null ? null : !string.Equals(Text(name), bool.FalseString, StringComparison.OrdinalIgnoreCase);

        OptionResult? Given(string name) =>
            options.FirstOrDefault(o => o.Name == name) is { } option && parsed.GetResult(option) is { Implicit: false } result
                ? result
                : null;
    }

    /// <summary>The commands for a host's membership, and for the containers that it runs outside of services.</summary>
    private static bool ActsOnOneHost(Command command) => (command.Parents.FirstOrDefault()?.Name, command.Name) switch
    {
        ("swarm", "init" or "join" or "leave" or "unlock" or "restore") or ("plugin", _) or ("container", "prune") => true,
        (CommandTable.Program or "container", var name) => name is "run" or "create" or "ps" or "ls" or "start" or "stop" or "restart"
            or "kill" or "rm" or "pause" or "unpause" or "rename" or "update" or "commit",
        _ => false,
    };
}
