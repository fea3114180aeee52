using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Akka.Actor;
using Akka.Dispatch;

namespace Orchestrator.Tests.Unit.Manager.Gossip;

/// <summary>
/// The release binary holds only what is mentioned, and Akka makes some types by name. One that is missing would fail only when it is
/// needed: in a cluster that loses a manager, for example.
/// </summary>
public sealed partial class AkkaRootsTests
{
    private static readonly Assembly[] Parts = [.. new[] { "Akka", "Akka.Remote", "Akka.Cluster" }.Select(Assembly.Load)];

    /// <summary>The types that orch's configuration of Akka does not need.</summary>
    private static readonly string[] Unused =
    [
        "Akka.Actor.Dsl", "Akka.Cluster.Routing", "Akka.Cluster.SBR", "Akka.Configuration", "Akka.Delivery", "Akka.IO", "Akka.Pattern",
        "Akka.Remote.Routing", "Akka.Remote.Transport.DotNetty",
    ];

    [Fact]
    public void Every_type_that_akka_makes_by_name_is_in_the_release_binary()
    {
        var kept = XDocument.Load(Checkout.At("src/Manager/Gossip/Roots.xml")).Descendants()
            .Where(e => e.Name.LocalName is "namespace" or "type").Select(e => e.Attribute("fullname")!.Value)
            .ToHashSet(StringComparer.Ordinal);
        var made = Parts.SelectMany(part =>
            part.GetTypes().Where(t => IsMadeByName(t) || DecidesMailbox(t)).Concat(Texts(part).SelectMany(Named))).Distinct()
                .Where(t => !Unused.Any(u => $"{t.Namespace}.".StartsWith($"{u}.", StringComparison.Ordinal))).ToList();
        Assert.NotEmpty(made);
        Assert.Empty(
            made.Where(t => !kept.Contains(t.Namespace!) && !kept.Contains(t.FullName!.Replace('+', '/'))).Select(t => t.FullName));
    }

    [Fact]
    public void Every_kept_type_exists()
    {
        var missing = XDocument.Load(Checkout.At("src/Manager/Gossip/Roots.xml")).Descendants("type")
            .Select(e => $"{e.Attribute("fullname")!.Value.Replace('/', '+')}, {e.Parent!.Attribute("fullname")!.Value}")
            .Where(name => Type.GetType(name) is null);
        Assert.Empty(missing);
    }

    private static bool IsMadeByName(Type type) =>
        !type.IsAbstract && (type.IsSubclassOf(typeof(ActorBase)) || typeof(IExtensionId).IsAssignableFrom(type));

    private static bool DecidesMailbox(Type type) =>
        type.IsInterface && type.GetInterfaces().Append(type).Any(i =>
            i.IsGenericType && i.GetGenericTypeDefinition() is var kind
            && (kind == typeof(IRequiresMessageQueue<>) || kind == typeof(IProducesMessageQueue<>)));

    /// <summary>The default configuration, and the strings in the code.</summary>
    private static IEnumerable<string> Texts(Assembly part)
    {
        foreach (var name in part.GetManifestResourceNames())
        {
            using var resource = new StreamReader(part.GetManifestResourceStream(name)!);
            yield return resource.ReadToEnd();
        }

        using var image = new PEReader(File.OpenRead(part.Location));
        var metadata = image.GetMetadataReader();
        for (var text = MetadataTokens.UserStringHandle(1); !text.IsNil; text = metadata.GetNextHandle(text))
            yield return metadata.GetUserString(text);
    }

    private static IEnumerable<Type> Named(string text) =>
        TypeName().Matches(text).SelectMany(match => Parts.Select(part => part.GetType(match.Value))).OfType<Type>();

    [GeneratedRegex(@"Akka(\.\w+)+(\+\w+)*")]
    private static partial Regex TypeName();
}
