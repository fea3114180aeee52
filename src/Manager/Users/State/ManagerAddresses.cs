using System.Globalization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.Users.State;

/// <summary>The addresses at which managers serve users.</summary>
internal static class ManagerAddresses
{
    /// <summary>The host and the users' port of a manager; null for a worker.</summary>
    internal static (string Host, int Port)? ForUsers(Node node) =>
        Split(node) is var (host, port) ? (host, UserToken.PortFor(port)) : null;

    /// <summary>A manager's cluster port and its port for users.</summary>
    internal static int[] PortsOf(Node node) => Split(node) is var (_, port) ? [port, UserToken.PortFor(port)] : [];

    private static (string Host, int Port)? Split(Node node) =>
        node.ManagerStatus?.Addr is { } address && address.LastIndexOf(':') is > 0 and var colon
        && int.TryParse(address.AsSpan(colon + 1), CultureInfo.InvariantCulture, out var port)
            ? (address[..colon].Trim('[', ']'), port)
            : null;
}
