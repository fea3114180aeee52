using System.Globalization;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Images;

/// <summary>A row of the image table: an image under one of its tags.</summary>
internal sealed record ImageRow(ImageSummary Image, string Repository, string Tag, string Digest)
{
    private const string None = "<none>";

    /// <summary>One row per tag. An image without tags has one row too.</summary>
    internal static IEnumerable<ImageRow> From(ImageSummary image)
    {
        var tags = image.RepoTags.Where(t => t != "<none>:<none>").ToList();
        foreach (var tag in tags)
        {
            var colon = tag.LastIndexOf(':');
            var repository = colon < 0 ? tag : tag[..colon];
            yield return new ImageRow(image, repository, colon < 0 ? None : tag[(colon + 1)..], DigestOf(image, repository));
        }
        if (tags.Count > 0)
            yield break;
        var named = image.RepoDigests.Count > 0 ? image.RepoDigests[0].Split('@')[0] : None;
        yield return new ImageRow(image, named, None, DigestOf(image, named));
    }

    private static string DigestOf(ImageSummary image, string repository) =>
        image.RepoDigests.FirstOrDefault(d => d.StartsWith(repository + "@", StringComparison.Ordinal)) is { } digest
            ? digest[(repository.Length + 1)..]
            : None;

    internal static Listing<ImageRow> Listing(bool noTrunc, DateTimeOffset now) => new(
        [
            new("ID", "IMAGE ID", r => CellFormat.Id(r.Image.Id, noTrunc)),
            new("Repository", "REPOSITORY", r => r.Repository),
            new("Tag", "TAG", r => r.Tag),
            new("Digest", "DIGEST", r => r.Digest),
            new("CreatedSince", "CREATED", r => Humanized.Ago(DateTimeOffset.FromUnixTimeSeconds(r.Image.Created), now))
            {
                Brief = Humanized.Abbreviate,
            },
            new("CreatedAt", "CREATED AT", r => CellFormat.Time(DateTimeOffset.FromUnixTimeSeconds(r.Image.Created))),
            new("Size", "SIZE", r => Humanized.Size(r.Image.Size)),
            new("Containers", "CONTAINERS",
                r => r.Image.Containers < 0 ? "N/A" : r.Image.Containers.ToString(CultureInfo.InvariantCulture)),
            new("SharedSize", "SHARED SIZE", r => r.Image.SharedSize < 0 ? "N/A" : Humanized.Size(r.Image.SharedSize)),
            new("UniqueSize", "UNIQUE SIZE", r => r.Image.SharedSize < 0 ? "N/A" : Humanized.Size(r.Image.Size - r.Image.SharedSize)),
        ],
        ["Repository", "Tag", "ID", "CreatedSince", "Size"])
    {
        Terminal = new() { Optional = ["CreatedSince", "ID", "Size"], Sentences = ["Digest"] },
    };
}
