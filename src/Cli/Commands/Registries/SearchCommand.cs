using System.CommandLine;
using System.Globalization;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Registries;

/// <summary><c>orch search</c></summary>
internal static class SearchCommand
{
    private const int MaxDescriptionLength = 45;

    internal static Command Create(Shell shell)
    {
        var (filter, format, noTrunc) = (Flags.Filter(), Flags.Format(), Flags.NoTrunc());
        var limit = Flags.Integer("--limit", "Max number of search results");
        var term = Flags.One("TERM");
        return new Command("search", "Search Docker Hub for images, or another registry with a search service: HOST/TERM")
            .WithAction(shell, [filter, format, limit, noTrunc, term], async (call, stop) =>
        {
            var slash = call.Get(term).IndexOf('/');
            var registry = slash > 0 ? call.Get(term)[..slash] + "/any" : "any";
            var found = await call.Client.GetAsync<IReadOnlyList<ImageSearchResult>>(
                EngineClient.Query(
                    "/images/search", ("term", call.Get(term)), ("limit", call.Get(limit)?.ToString(CultureInfo.InvariantCulture)),
                    ("filters", EngineClient.Filters(Flags.Filters(call.Get(filter))))),
                stop, RegistryHeader.From(await call.CredentialsAsync(registry, stop)));
            var untruncated = call.Get(noTrunc);
            var listing = new Listing<ImageSearchResult>(
                [
                    new("Name", "NAME", r => r.Name),
                    new("Description", "DESCRIPTION", r => Short(r.Description.ReplaceLineEndings(" "), untruncated)),
                    new("StarCount", "STARS", r => r.StarCount.ToString(CultureInfo.InvariantCulture)),
                    new("IsOfficial", "OFFICIAL", r => r.IsOfficial ? "[OK]" : ""),
                    new("IsAutomated", "AUTOMATED", r => r.IsAutomated ? "[OK]" : ""),
                ],
                ["Name", "Description", "StarCount", "IsOfficial"])
            {
                Terminal = new() { Optional = ["Description"] },
            };
            await call.WriteAsync(listing, [.. found.OrderByDescending(r => r.StarCount)], call.Get(format));
            return 0;
        });
    }

    private static string Short(string text, bool untruncated) =>
        untruncated || text.Length <= MaxDescriptionLength ? text : text[..(MaxDescriptionLength - 1)] + "…";
}
