using Orchestrator.Manager.Routes.State.Certificates;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Manager.Routes.DnsRecords;

/// <summary>The program lexicon (https://dns-lexicon.github.io), of this host or of an image.</summary>
/// <param name="ownClient">The command that is a client of this node's daemon.</param>
internal sealed class Lexicon(string? image, IReadOnlyList<string> ownClient, TimeProvider time)
{
    internal const string Advice = "run \"apt-get install lexicon\" on every manager, or name its image with --acme-dns-image";

    /// <summary>The folders in which the host's is looked for; null: the daemon's <c>PATH</c>.</summary>
    internal string? SearchPath { get; init; }

    internal bool Exists => image is not null || ChildEnvironment.FindProgram("lexicon", SearchPath) is not null;

    /// <summary>Returns its output.</summary>
    /// <exception cref="DnsException">It could not be run, or has failed.</exception>
    internal Task<string> RunAsync(string subject, IEnumerable<string> arguments, ProviderLogin login, CancellationToken stop)
    {
        var variables = ChildEnvironment.CreateWithProxies();
        foreach (var (name, value) in login.Lexicon)
            variables[name] = value;
        var program = new ChildProcess([.. FindCommand(subject, variables.Keys), .. arguments])
        {
            Environment = variables, KeepsOutput = true,
        };
        return DnsProgram.RunAsync(program, subject, login.Redact, time, stop);
    }

    /// <summary>The container gets the variables' values from the client's environment, so they are in no command line.</summary>
    private string[] FindCommand(string subject, IEnumerable<string> variables)
    {
        if (image is null)
        {
            return [ChildEnvironment.FindProgram("lexicon", SearchPath)
                ?? throw new DnsException($"{subject} needs lexicon, which is not installed on the leader: {Advice}")];
        }

        var passed = variables.Except(ChildEnvironment.Create().Keys, StringComparer.Ordinal).Select(name => $"--env={name}");
        return [.. ownClient, "run", "--rm", "--network=host", "--cap-drop=ALL", "--entrypoint=lexicon", .. passed, "--", image];
    }
}
