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
    Func<string, byte[], CancellationToken, Task<Stream>> HijackAsync);
