using System.Net;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Registry;

/// <summary>
/// Reads the list of the manifests that refer to a manifest, such as its signatures (distribution-spec, "Listing Referrers").
/// </summary>
internal static class Referrers
{
    /// <summary>The list as the registry wrote it: an index. Null: there is none.</summary>
    internal static async Task<byte[]?> ReadAsync(RegistrySession session, ImageReference name, string digest, CancellationToken stop)
    {
        const string What = "the list of signatures";
        // Clients of registries without this call keep the same list under a tag.
        return await FindAsync(session, $"v2/{name.Path}/referrers/{digest}", What, stop)
            ?? await FindAsync(session, $"v2/{name.Path}/manifests/{digest.Replace(':', '-')}", What, stop);
    }

    /// <summary>Reads a document; null: the registry does not have it.</summary>
    internal static async Task<byte[]?> FindAsync(RegistrySession session, string path, string what, CancellationToken stop)
    {
        using var response = await session.SendAsync(HttpMethod.Get, path, r =>
        {
            r.Headers.Accept.ParseAdd(MediaTypes.Manifest);
            r.Headers.Accept.ParseAdd(MediaTypes.Index);
        }, stop);
        if (response.StatusCode == HttpStatusCode.NotFound)
            return null;
        await session.CheckAsync(response, what, stop);
        return await session.BytesAsync(response, what, stop);
    }
}
