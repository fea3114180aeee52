using System.Collections.Concurrent;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Build;

/// <summary>Results of builds that other builds begin with. <c>docker images</c> does not list them.</summary>
internal sealed class HeldImages(Pins pins)
{
    /// <summary>Two builds may hold the same image, so each has an entry of its own.</summary>
    private readonly ConcurrentDictionary<Held, StoredImage> held = new();

    internal StoredImage? Find(string id) => held.Values.FirstOrDefault(image => image.Id == id);

    /// <summary>Keeps the image and its content until the result is disposed.</summary>
    internal IDisposable Hold(StoredImage image)
    {
        var scope = pins.Open();
        foreach (var digest in image.Blobs.Concat(image.Document.Rootfs.DiffIds))
            scope.Add(digest);
        var entry = new Held(this, scope);
        held[entry] = image;
        return entry;
    }

    private sealed class Held(HeldImages all, Pins.Scope scope) : IDisposable
    {
        public void Dispose()
        {
            all.held.TryRemove(this, out _);
            scope.Dispose();
        }
    }
}
