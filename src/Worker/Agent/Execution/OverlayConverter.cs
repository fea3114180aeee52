using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Network.Overlay;

namespace Orchestrator.Worker.Agent.Execution;

/// <summary>Converts the manager's overlay tables to this host's type. Most of their endpoints are those of the table before.</summary>
internal sealed class OverlayConverter
{
    private ConvertedList<RemoteEndpoint, TunnelEndpoint?> endpoints = new([], []);

    internal TunnelTable Convert(OverlayTable table)
    {
        var converted = endpoints = endpoints.After(table.Endpoints, NetworkTables.From);
        return NetworkTables.From(table, converted.Present!);
    }
}
