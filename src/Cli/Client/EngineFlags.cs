namespace Orchestrator.Cli.Client;

/// <summary>The flags that select the daemon, each null if it was not given.</summary>
/// <param name="Host">The daemon's address.</param>
/// <param name="Verify">For TCP only true is accepted.</param>
/// <param name="Authority">The file with the CA of the daemon's certificate.</param>
/// <param name="Certificate">The file with the client's certificate.</param>
/// <param name="Key">The file with the client's key.</param>
internal sealed record EngineFlags(
    string? Host, bool? Verify = null, string? Authority = null, string? Certificate = null, string? Key = null)
{
    /// <summary>The name of a context.</summary>
    internal string? Context { get; init; }

    /// <summary>The folder of docker's settings.</summary>
    internal string? Config { get; init; }

    /// <summary>Use TLS, as TCP always does.</summary>
    internal bool Tls { get; init; }

    /// <summary>The command acts on the daemon's own host, so no other manager may stand in for the server of a context.</summary>
    internal bool IsForOneHost { get; init; }

    /// <summary>Options of ssh_config(5) for an address with <c>ssh://</c>.</summary>
    internal IReadOnlyList<string> SshOptions { get; init; } = [];

    /// <summary>Print each call to the daemon.</summary>
    internal bool Debug { get; init; }
}
