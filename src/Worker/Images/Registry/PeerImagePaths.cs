using System.Buffers.Text;
using System.Text;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Worker.Images.Registry;

/// <summary>
/// The paths at which a node serves one image as a registry: <c>/peer-images/NAME/v2/…</c>, with the name in base64url. So each request
/// for a blob says which image the caller must be allowed to get.
/// </summary>
public static class PeerImagePaths
{
    private const string Root = "peer-images";

    /// <summary>The image that a request is for; null if the path is not one of these.</summary>
    public static string? ParseImage(string? path) => path?.Split('/', 4) is ["", Root, var name, _] && Base64Url.IsValid(name)
        ? Encoding.UTF8.GetString(Base64Url.DecodeFromChars(name))
        : null;

    internal static IEnumerable<RegistryEndpoint> Endpoints(string image, ImageLocations from, Func<string, string, RpcConnect> connect)
    {
        var path = $"{Root}/{Base64Url.EncodeToString(Encoding.UTF8.GetBytes(image))}/";
        foreach (var peer in from.Peers)
        {
            if (!Uri.TryCreate($"http://{peer.Address}/{path}", UriKind.Absolute, out var address))
                continue; // the node has not reported its address yet
            yield return new("", address, Verified: true, IsMirror: true)
            {
                Member = connect(peer.Node.Value, peer.Address), Peer = (peer, from.ImageId),
            };
        }
    }
}
