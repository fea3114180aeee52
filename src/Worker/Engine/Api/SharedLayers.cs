using System.Globalization;
using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Http;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.PeerDownloads;

namespace Orchestrator.Worker.Engine.Api;

/// <summary>Sends chunks of layers to other members of the cluster. The caller's certificate has been checked before.</summary>
public sealed class SharedLayers(ImageStore images)
{
    /// <summary>Whether the request is for these routes.</summary>
    public static bool Handles(HttpRequest request) =>
        HttpMethods.IsGet(request.Method) && request.Path.StartsWithSegments(LayerProtocol.Root.TrimEnd('/'), StringComparison.Ordinal);

    /// <param name="caller">The id of the calling node.</param>
    /// <param name="addressOf">On a manager: the address of a node; null: it is down.</param>
    public async Task HandleAsync(HttpContext http, string caller, Func<string, string?>? addressOf)
    {
        var words = http.Request.Path.Value![LayerProtocol.Root.Length..].Split('/');
        if (!Digests.IsValid(words[0]) || images.Content.Shares.Find(words[0], any: addressOf is not null) is not { } layer)
            http.Response.StatusCode = StatusCodes.Status404NotFound;
        else if (words is [_])
            await SendAsync(http, layer, caller, addressOf);
        else if (int.TryParse(words[1], NumberStyles.None, CultureInfo.InvariantCulture, out var chunk) && chunk < layer.Grid.Count
            && layer.SumOf(chunk) is { } sum)
            await http.Response.WriteAsync(sum, http.RequestAborted);
        else
            http.Response.StatusCode = StatusCodes.Status404NotFound;
    }

    private async Task SendAsync(HttpContext http, SharedLayer layer, string caller, Func<string, string?>? addressOf)
    {
        if (layer.Grid.Read(http.Request.Headers[LayerProtocol.Wanted].ToString()) is not { } wanted)
        {
            http.Response.StatusCode = StatusCodes.Status400BadRequest;
            return;
        }

        if (addressOf is not null)
        {
            var others = SendPlan.Others(images.Content.Shares.RegisterPeer(layer, caller), caller, LayerProtocol.MaxNodes);
            http.Response.Headers[LayerProtocol.Nodes] = string.Join(
                ',', others.Where(n => addressOf(n) is not null).Select(n => $"{n}={addressOf(n)}"));
        }

        await using var file = layer.Open();
        if (file is null || layer.Choose(wanted) is not { } chunk)
        {
            http.Response.StatusCode = StatusCodes.Status204NoContent;
            return;
        }

        var (at, end) = (layer.Grid.StartOf(chunk), layer.Grid.StartOf(chunk) + layer.Grid.LengthOf(chunk));
        http.Response.Headers[LayerProtocol.Chunk] = chunk.ToString(CultureInfo.InvariantCulture);
        http.Response.ContentLength = end - at;
        await http.Response.SendAsync(file, at, end, http.RequestAborted);
    }
}
