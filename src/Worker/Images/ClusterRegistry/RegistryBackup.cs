using Orchestrator.Shared.Model;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.ClusterRegistry;

/// <summary>Writes the content of the cluster's registry to a folder, and reads it back. Its names are in the cluster's state.</summary>
public static class RegistryBackup
{
    /// <summary>Copies the blobs that this node lacks from other nodes first. Returns the reason for each one that it cannot get.</summary>
    /// <param name="server">Null while this node's registry is starting.</param>
    public static async Task<IReadOnlyList<string>> WriteAsync(
        ImageStore images, RegistryServer? server, IEnumerable<RegistryBlob> blobs, string folder, CancellationToken stop)
    {
        var (target, failures) = (new BlobStore(folder, new()), new List<string>());
        using var scope = images.Content.RegistryPins.Open();
        foreach (var blob in blobs)
        {
            scope.Add(blob.Digest);
            try
            {
                await (server?.FetchAsync(blob, stop) ?? Task.CompletedTask);
                if (!images.Content.RegistryBlobs.TryExport(blob.Digest, target))
                    failures.Add($"{blob.Digest} is on another node, and this node's registry is still starting");
            }
            catch (RegistryFault failure)
            {
                failures.Add(failure.Message);
            }
        }

        return failures;
    }

    /// <summary>The other nodes copy their share from this one when they have joined.</summary>
    public static void Load(ImageStore images, string folder, CancellationToken stop)
    {
        using var scope = images.Content.RegistryPins.Open();
        images.Content.RegistryBlobs.Prepare();
        images.Content.RegistryBlobs.Import(new(folder, new()), scope, stop);
    }
}
