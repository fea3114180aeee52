using System.Text.Json.Serialization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Shared.Protocol;

/// <summary>Asks a node which of these images it has.</summary>
public sealed record ImageCheckRequest(IReadOnlyList<string> Images)
{
    public IReadOnlyList<string> Images { get; init => field = value ?? []; } = Images ?? [];
}

/// <summary>The images of an <see cref="ImageCheckRequest"/> that the node has.</summary>
public sealed record ImageCheckReply(IReadOnlyList<HeldImage> Held)
{
    public IReadOnlyList<HeldImage> Held { get; init => field = value ?? []; } = Held ?? [];
}

/// <summary>A node's copy of an image.</summary>
public sealed record HeldImage(string Name, string Id)
{
    /// <summary>The node has neither pulled nor pushed it by this digest: it was built or loaded there.</summary>
    public bool IsLocal { get; init; }

    /// <summary>orch's builder has made it.</summary>
    public bool IsBuilt { get; init; }

    /// <summary>The name is that of an index, and the node has only its own platform's image.</summary>
    public bool IsPartial { get; init; }

    /// <summary>Its registry does not give it without a login. Set only for <see cref="ImageFetchRequest.ChecksAccess"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsPrivate { get; init; }
}

/// <summary>Makes a node download an image for which it has no task.</summary>
public sealed record ImageFetchRequest(string Image)
{
    /// <summary>Set if no registry has the image: the node copies all platforms from these. Null: it pulls as for a task.</summary>
    public ImageLocations? From { get; init; }

    public RegistryAuth? Login { get; init; }

    /// <summary>The node gets a registry's image only as the cluster's copy, and removes it when no history names it.</summary>
    public bool IsCopy { get; init; }

    /// <summary>The node also finds out whether the registry gives the image without a login.</summary>
    public bool ChecksAccess { get; init; }
}

/// <summary>Asks a manager where a node can get an image.</summary>
public sealed record ImageLocationQuery(string Image, NodeId Node);

/// <summary>The nodes that can serve an image.</summary>
public sealed record ImageLocations
{
    public IReadOnlyList<ImagePeer> Peers { get; init => field = value ?? []; } = [];

    /// <summary>The image's ID, if a manager has confirmed one.</summary>
    public string? ImageId { get; init; }

    /// <summary>The number of nodes that get the image before the node that has asked; zero: it need not wait.</summary>
    public int Position { get; init; }
}

/// <summary>A node that has an image, with the address of its cluster port.</summary>
public sealed record ImagePeer(NodeId Node, string Address)
{
    public bool IsManager { get; init; }
}
