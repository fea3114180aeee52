using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Dashboard;

/// <summary>
/// The client of the daemon that the dashboard shows. The command line creates it with the user's own address and credentials.
/// </summary>
/// <param name="Name">The daemon's address, as the page shows it.</param>
/// <param name="SendAsync">
/// Sends a call and returns its response as soon as the headers are there. An error of the daemon is an exception.
/// </param>
/// <param name="HijackAsync">Sends a call after which the connection carries a program's input and output.</param>
public sealed record DaemonClient(
    string Name,
    Func<HttpMethod, string, HttpContent?, CancellationToken, Task<HttpResponseMessage>> SendAsync,
    Func<string, byte[], CancellationToken, Task<Stream>> HijackAsync)
{
    /// <summary>
    /// Makes all further calls of this asynchronous flow with a user's token, so that the daemon checks that user's rights. With null they
    /// have the rights of the command's own client.
    /// </summary>
    public Action<string?> ActAs { get; init; } = _ => { };

    /// <summary>Names the browser's address in all further calls of this asynchronous flow, for the audit trail.</summary>
    public Action<string> ActFrom { get; init; } = _ => { };

    /// <summary>Asks the daemon for the caller's name and rights; null if it does not know the caller.</summary>
    public Func<CancellationToken, Task<UserSpec?>> IdentifyAsync { get; init; } = _ => Task.FromResult<UserSpec?>(null);
}
