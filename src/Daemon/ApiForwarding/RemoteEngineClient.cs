using System.Net;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Daemon.ApiForwarding;

/// <summary>The complete response of a node's engine.</summary>
internal readonly record struct NodeResponse(int Status, string ContentType, byte[] Body)
{
    /// <exception cref="NodeUnreachableException">The node has responded with an error, which is the message.</exception>
    internal T Read<T>() => Status == StatusCodes.Status200OK
        ? ModelJson.Read<T>(Body)
        : throw new NodeUnreachableException(ModelJson.Read<ErrorReply>(Body).Message);

    /// <exception cref="ApiException">The node has responded with an error, which goes on to the client.</exception>
    internal T ReadOrRefuse<T>() => Status == StatusCodes.Status200OK
        ? ModelJson.Read<T>(Body)
        : throw new ApiException(Status, ModelJson.Read<ErrorReply>(Body).Message);
}

/// <summary>Makes calls to the engines of other nodes. Each call has its own connection.</summary>
internal sealed class RemoteEngineClient(NodeLinks links, CancellationToken stopping)
{
    internal NodeLinks Links => links;

    /// <summary>Cancelled when this node leaves its cluster or the daemon stops.</summary>
    internal CancellationToken Stopping => stopping;

    /// <exception cref="NodeUnreachableException">The node does not answer, or the connection broke.</exception>
    internal async Task<NodeResponse> AskAsync(
        ClusterState state, NodeId node, HttpMethod method, string path, byte[]? body, CancellationToken stop)
    {
        await using var connection = await links.EngineAsync(state, node, stop);
        using var http = Invoker(connection);
        using var request = Request(method, path, body);
        using var response = await OrBrokenAsync(state, node, http.SendAsync(request, stop));
        return new((int)response.StatusCode, response.Content.Headers.ContentType?.ToString() ?? "",
            await OrBrokenAsync(state, node, response.Content.ReadAsByteArrayAsync(stop)));
    }

    /// <summary>Posts a request, and passes the response on to the client as it arrives.</summary>
    /// <exception cref="NodeUnreachableException">The response has not begun.</exception>
    /// <exception cref="ApiException">The response has ended early.</exception>
    internal async Task RelayAsync(ClusterState state, NodeId node, string path, byte[] body, ApiRequest client)
    {
        await using var connection = await links.EngineAsync(state, node, client.Stop);
        using var http = Invoker(connection);
        using var request = Request(HttpMethod.Post, path, body);
        using var response = await OrBrokenAsync(state, node, http.SendAsync(request, client.Stop));
        client.Http.Response.StatusCode = (int)response.StatusCode;
        client.Http.Response.ContentType = response.Content.Headers.ContentType?.ToString();
        try
        {
            await response.Content.CopyToAsync(client.Http.Response.Body, client.Stop);
        }
        catch (Exception failure) when (failure is HttpRequestException or IOException)
        {
            throw new ApiException(
                StatusCodes.Status502BadGateway, $"the response of {NodeLinks.Describe(state, node)} has ended early", inner: failure);
        }
    }

    /// <summary>The lines of a streamed response, as they arrive.</summary>
    /// <exception cref="NodeUnreachableException">As <see cref="AskAsync"/>, and if the node responds with an error.</exception>
    internal async IAsyncEnumerable<string> ReadLinesAsync(
        ClusterState state, NodeId node, string path, [EnumeratorCancellation] CancellationToken stop)
    {
        await using var connection = await links.EngineAsync(state, node, stop);
        using var http = Invoker(connection);
        using var request = Request(HttpMethod.Get, path, body: null);
        using var response = await OrBrokenAsync(state, node, http.SendAsync(request, stop));
        if (!response.IsSuccessStatusCode)
            throw new NodeUnreachableException(
                ModelJson.Read<ErrorReply>(await OrBrokenAsync(state, node, response.Content.ReadAsByteArrayAsync(stop))).Message);
        using var lines = new StreamReader(await OrBrokenAsync(state, node, response.Content.ReadAsStreamAsync(stop)));
        while (await OrBrokenAsync(state, node, lines.ReadLineAsync(stop).AsTask()) is { } line)
            yield return line;
    }

    private static HttpMessageInvoker Invoker(Stream connection) => new(HttpHandlers.Over((_, _) => ValueTask.FromResult(connection)));

    private static HttpRequestMessage Request(HttpMethod method, string path, byte[]? body) => new(method, new Uri("http://orch" + path))
    {
        Version = HttpVersion.Version11, VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        Content = body is null ? null : new ByteArrayContent(body) { Headers = { ContentType = new("application/json") } },
    };

    private static async Task<T> OrBrokenAsync<T>(ClusterState state, NodeId node, Task<T> step)
    {
        try
        {
            return await step;
        }
        catch (Exception failure) when (failure is HttpRequestException or IOException)
        {
            throw new NodeUnreachableException(
                $"the connection to {NodeLinks.Describe(state, node)} broke: {failure.GetBaseException().Message}", failure);
        }
    }
}
