using System.Net;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http;
using Orchestrator.Manager.State;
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
}

/// <summary>Makes calls to the engines of other nodes. Each call has its own connection.</summary>
internal sealed class RemoteEngineClient(NodeLinks links)
{
    /// <exception cref="NodeUnreachableException">The node does not answer, or the connection broke.</exception>
    internal async Task<NodeResponse> AskAsync(
        ClusterState state, NodeId node, HttpMethod method, string path, byte[]? body, CancellationToken stop)
    {
        await using var connection = await links.EngineAsync(state, node, stop);
        using var http = Invoker(connection);
        using var request = Request(method, path);
        if (body is not null)
        {
            request.Content = new ByteArrayContent(body);
            request.Content.Headers.ContentType = new("application/json");
        }

        try
        {
            using var response = await http.SendAsync(request, stop);
            return new((int)response.StatusCode, response.Content.Headers.ContentType?.ToString() ?? "",
                await response.Content.ReadAsByteArrayAsync(stop));
        }
        catch (Exception failure) when (failure is HttpRequestException or IOException)
        {
            throw Broken(state, node, failure);
        }
    }

    /// <summary>The lines of a streamed response, as they arrive.</summary>
    /// <exception cref="NodeUnreachableException">As <see cref="AskAsync"/>, and if the node responds with an error.</exception>
    internal async IAsyncEnumerable<string> ReadLinesAsync(
        ClusterState state, NodeId node, string path, [EnumeratorCancellation] CancellationToken stop)
    {
        await using var connection = await links.EngineAsync(state, node, stop);
        using var http = Invoker(connection);
        using var request = Request(HttpMethod.Get, path);
        using var response = await OrBrokenAsync(http.SendAsync(request, stop));
        if (!response.IsSuccessStatusCode)
            throw new NodeUnreachableException(
                ModelJson.Read<ErrorReply>(await OrBrokenAsync(response.Content.ReadAsByteArrayAsync(stop))).Message);
        using var lines = new StreamReader(await OrBrokenAsync(response.Content.ReadAsStreamAsync(stop)));
        while (await OrBrokenAsync(lines.ReadLineAsync(stop).AsTask()) is { } line)
            yield return line;

        async Task<T> OrBrokenAsync<T>(Task<T> step)
        {
            try
            {
                return await step;
            }
            catch (Exception failure) when (failure is HttpRequestException or IOException)
            {
                throw Broken(state, node, failure);
            }
        }
    }

    private static HttpMessageInvoker Invoker(Stream connection) => new(new SocketsHttpHandler
    {
        ConnectCallback = (_, _) => ValueTask.FromResult(connection),
        UseProxy = false,
        UseCookies = false,
        AllowAutoRedirect = false,
        AutomaticDecompression = DecompressionMethods.None,
        ActivityHeadersPropagator = null,
    });

    private static HttpRequestMessage Request(HttpMethod method, string path) => new(method, new Uri("http://orch" + path))
    {
        Version = HttpVersion.Version11, VersionPolicy = HttpVersionPolicy.RequestVersionExact,
    };

    private static NodeUnreachableException Broken(ClusterState state, NodeId node, Exception failure) =>
        new($"the connection to {NodeLinks.Describe(state, node)} broke: {failure.GetBaseException().Message}", failure);
}
