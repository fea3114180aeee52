using System.Net;
using Orchestrator.Proxy.Upstream;

namespace Orchestrator.Proxy.Forwarding;

/// <summary>One port of a task, with its connections and its health.</summary>
internal sealed class BackendTarget(TaskBackend backend, IPEndPoint endPoint, bool isTls, ProxyOptions options) : IDisposable
{
    internal TaskBackend Backend => backend;

    internal IPEndPoint EndPoint => endPoint;

    internal bool IsTls => isTls;

    internal string Name { get; } = endPoint.ToString();

    internal BackendHealth Health { get; } = new();

    /// <summary>For requests that the backend has counted in: it is disposed after the last of them.</summary>
    internal TaskConnector Connector { get; } = new(endPoint, isTls, options);

    public void Dispose() => Connector.Dispose();
}
