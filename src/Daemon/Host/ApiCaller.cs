using System.Globalization;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Orchestrator.Linux;
using Orchestrator.Shared.Http;

namespace Orchestrator.Daemon.Host;

/// <summary>
/// The client of a connection to the Engine API, for the audit trail: its certificate's subject or, on a unix socket, its user.
/// </summary>
internal sealed class ApiCaller(ConnectionContext connection) : ICallerFeature
{
    /// <summary>Read only when a call changes something, and once for each connection: it may have to read a file.</summary>
    public string? Name => field ??= connection.Features.Get<ITlsConnectionFeature>()?.ClientCertificate?.Subject
        ?? User(connection.Features.Get<IConnectionSocketFeature>()?.Socket);

    internal static void Use(ListenOptions endpoint) => endpoint.Use(next => connection =>
    {
        connection.Features.Set<ICallerFeature>(new ApiCaller(connection));
        return next(connection);
    });

    private static string? User(Socket? socket)
    {
        if (socket?.AddressFamily != AddressFamily.Unix)
            return null;
        var id = PeerUser.FromSocket(socket).ToString(CultureInfo.InvariantCulture);
        return NameOf(id, File.Exists("/etc/passwd") ? File.ReadLines("/etc/passwd") : []);
    }

    /// <summary>The user's name; without one, <c>uid 1000</c>.</summary>
    /// <param name="users">The lines of /etc/passwd, see passwd(5).</param>
    internal static string NameOf(string id, IEnumerable<string> users) =>
        users.Select(line => line.Split(':')).FirstOrDefault(f => f.Length > 2 && f[2] == id)?[0] ?? $"uid {id}";
}
